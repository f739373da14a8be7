package dev.regent.agent.tool.importer;

import dev.regent.config.patroni.PatroniValues;
import dev.regent.config.patroni.PatroniValues.SynchronousMode;
import dev.regent.protocol.ProtectionMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * The replication mode that corresponds to Patroni's cluster-wide settings in {@code
 * bootstrap.dcs}.
 *
 * @param maxLag in bytes
 * @param restartFirst how long a crashed primary may take to restart before a failover that can
 *     lose commits. It is zero in the synchronous modes, in which a failover loses none.
 * @param usesSites whether commits are to reach another site, so that the sites become zones
 * @param fates the lines of the import report for the keys that need the operator's attention
 */
record PatroniReplication(
    ProtectionMode mode,
    long confirmations,
    Optional<Long> maxLag,
    Duration restartFirst,
    boolean usesSites,
    List<KeyMapping> fates) {
  static final String NAMES = "synchronous_standby_names";
  static final String CROSS_SITE = PatroniFile.DCS + ".synchronous_cross_site";

  private static final long START_TIMEOUT_SECONDS = 300;
  private static final String MODE = "synchronous_mode";
  private static final String COUNT = "synchronous_node_count";

  /**
   * Reads the settings.
   *
   * @param members how many members may be synchronous, including the primary
   * @param byParameters how many standbys the parameters make commits wait for
   */
  static PatroniReplication of(YamlValue dcs, int members, int byParameters) {
    Keys keys = new Keys(dcs, new ArrayList<>());
    boolean synchronous =
        keys.read(MODE, PatroniValues::parseSynchronousMode, "off")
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
    if (!synchronous && byParameters > 0) {
      // PostgreSQL itself never stops waiting for the listed standbys.
      mode = ProtectionMode.PROTECTION;
      confirmations = byParameters;
    }
    Optional<Long> maxLag =
        keys.read("maximum_lag_on_failover", PatroniValues::parseInteger, "1048576 bytes");
    Duration restartFirst = mode.isSynchronous() ? Duration.ZERO : startTimeout(keys);
    return new PatroniReplication(
        mode, confirmations, maxLag, restartFirst, synchronous && usesSites(keys), keys.fates);
  }

  /**
   * Returns Regent's default mode in place of the asynchronous replication that Patroni uses if its
   * files do not choose a mode.
   */
  PatroniReplication orDefault(YamlValue dcs) {
    if (mode.isSynchronous() || dcs.get(MODE).text().isPresent()) {
      return this;
    }
    Keys keys = new Keys(dcs, new ArrayList<>(fates));
    keys.note(
        MODE,
        "It is not set, so the cluster gets Regent's default, protection mode. To stay"
            + " asynchronous, set it to false and import again.");
    return new PatroniReplication(
        ProtectionMode.PROTECTION, 1, maxLag, Duration.ZERO, usesSites, keys.fates);
  }

  private static Duration startTimeout(Keys keys) {
    String key =
        keys.dcs.get("primary_start_timeout").text().isPresent()
            ? "primary_start_timeout"
            : "master_start_timeout";
    Optional<Long> seconds = keys.read(key, PatroniValues::parseInteger, "300 s");
    seconds.ifPresent(_ -> keys.imported(key, "timings.restart-first"));
    return Duration.ofSeconds(
        Math.clamp(seconds.orElse(START_TIMEOUT_SECONDS), 0, Integer.MAX_VALUE));
  }

  private static boolean usesSites(Keys keys) {
    String key = "synchronous_cross_site";
    String choice = keys.dcs.get(key).text().orElse("").toLowerCase(Locale.ROOT);
    boolean isRemote = List.of("remote_only", "prefer_remote", "balanced").contains(choice);
    if (isRemote) {
      keys.imported(key, "the zones; Regent keeps each commit in two of them");
      keys.fates.add(new KeyMapping("site", KeyMapping.Kind.IMPORTED, "zone"));
    }
    return isRemote;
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

    void imported(String key, String text) {
      fates.add(new KeyMapping(PatroniFile.DCS + "." + key, KeyMapping.Kind.IMPORTED, text));
    }

    void note(String key, String text) {
      fates.add(new KeyMapping(PatroniFile.DCS + "." + key, KeyMapping.Kind.MANUAL, text));
    }
  }
}
