package dev.regent.agent.tool.importer;

import dev.regent.config.patroni.PatroniValues;
import dev.regent.config.patroni.PatroniValues.SynchronousMode;
import dev.regent.protocol.ProtectionMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The replication mode that corresponds to Patroni's cluster-wide settings in {@code
 * bootstrap.dcs}.
 *
 * @param maxLag in bytes
 * @param fates the lines of the import report for the keys that need the operator's attention
 */
record PatroniReplication(
    ProtectionMode mode, long confirmations, Optional<Long> maxLag, List<KeyMapping> fates) {
  private static final String COUNT = "synchronous_node_count";

  static PatroniReplication of(YamlValue dcs, int members) {
    Keys keys = new Keys(dcs, new ArrayList<>());
    boolean synchronous =
        keys.read("synchronous_mode", PatroniValues::parseSynchronousMode, "off")
            .filter(mode -> mode != SynchronousMode.OFF)
            .isPresent();
    boolean strict =
        keys.read("synchronous_mode_strict", PatroniValues::parseBoolean, "off").orElse(false);
    long count = keys.read(COUNT, PatroniValues::parseInteger, "1").orElse(1L);
    long confirmations = Math.clamp(count, 1, Math.max(1, members - 1));
    if (count > confirmations) {
      keys.note(
          COUNT, "There are fewer standbys, so confirmations is %d.".formatted(confirmations));
    }
    ProtectionMode mode = ProtectionMode.PERFORMANCE;
    if (synchronous && (strict || count > 0)) {
      mode = strict ? ProtectionMode.PROTECTION : ProtectionMode.AVAILABILITY;
    }
    Optional<Long> maxLag =
        keys.read("maximum_lag_on_failover", PatroniValues::parseInteger, "1048576 bytes");
    return new PatroniReplication(mode, confirmations, maxLag, keys.fates);
  }

  private record Keys(YamlValue dcs, List<KeyMapping> fates) {
    <T> Optional<T> read(String key, Function<String, Optional<T>> parser, String fallback) {
      Optional<String> text = dcs.get(key).text();
      Optional<T> value = text.flatMap(parser);
      if (text.isPresent() && value.isEmpty()) {
        note(
            key, "Patroni cannot read this value and uses %s, as does Regent.".formatted(fallback));
      }
      return value;
    }

    void note(String key, String text) {
      fates.add(new KeyMapping(PatroniFile.DCS + "." + key, KeyMapping.Kind.MANUAL, text));
    }
  }
}
