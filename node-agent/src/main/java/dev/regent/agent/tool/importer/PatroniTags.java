package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.KeyMapping.Kind.MANUAL;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.UNNEEDED;

import dev.regent.config.patroni.PatroniValues;
import dev.regent.config.settings.DataNodeSettings;
import dev.regent.protocol.NodeTags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One member's tags, by the rules of Patroni's tags.py. Patroni tests a boolean tag with Python's
 * {@code bool()}, so the quoted string {@code "false"} turns the tag on.
 */
record PatroniTags(String node, YamlValue tags) {
  /** Patroni's default priority of 1 becomes Regent's default. */
  private static final int DEFAULT_PRIORITY = 100;

  int priority() {
    long priority = number("failover_priority").orElse(1L);
    return tags.get("nofailover").isTruthy() || priority <= 0
        ? 0
        : Math.clamp(priority - 1, 0, DataNodeSettings.HIGHEST_PRIORITY - DEFAULT_PRIORITY)
            + DEFAULT_PRIORITY;
  }

  NodeTags restrictions(Optional<Duration> delay) {
    return new NodeTags(
        cause("nofailover", "failover_priority").isPresent(),
        isNeverSynchronous(),
        tags.get("noloadbalance").isTruthy(),
        false,
        Optional.empty(),
        delay,
        Optional.empty());
  }

  boolean isNeverSynchronous() {
    return cause("nosync", "sync_priority").isPresent();
  }

  /** Returns the lines of the import report for the tags. */
  List<KeyMapping> fates() {
    List<KeyMapping> fates = new ArrayList<>();
    for (String tag : List.of("nofailover", "nosync", "noloadbalance", "clonefrom", "nostream")) {
      if (!tags.get(tag).isTruthy()) {
        fates.add(new KeyMapping("tags." + tag, UNNEEDED, "It is off, which is Regent's default."));
      }
    }
    cause("nofailover", "failover_priority")
        .ifPresent(tag -> fates.add(imported(tag, "never-primary")));
    cause("nosync", "sync_priority")
        .ifPresent(tag -> fates.add(imported(tag, "never-synchronous")));
    if (tags.get("noloadbalance").isTruthy()) {
      fates.add(imported("noloadbalance", "no-readers"));
    }
    Optional.of(tags.get("replicatefrom"))
        .filter(YamlValue::isTruthy)
        .flatMap(YamlValue::text)
        .map(PatroniMember::name)
        .ifPresent(upstream -> fates.add(command("replicatefrom", "--follows " + upstream)));
    return fates;
  }

  /**
   * Returns the tag that excludes the member from a role: the boolean tag if it is on, or the
   * priority tag if it is 0 or less. The priority tag counts only if the boolean tag is absent.
   */
  private Optional<String> cause(String flag, String priority) {
    return tags.get(flag) instanceof YamlValue.Null
        ? number(priority).filter(value -> value <= 0).map(_ -> priority)
        : Optional.of(flag).filter(_ -> tags.get(flag).isTruthy());
  }

  private Optional<Long> number(String tag) {
    return tags.get(tag).text().flatMap(PatroniValues::parseInteger);
  }

  private static KeyMapping imported(String tag, String key) {
    return new KeyMapping("tags." + tag, KeyMapping.Kind.IMPORTED, key);
  }

  private KeyMapping command(String tag, String option) {
    return new KeyMapping(
        "tags." + tag,
        MANUAL,
        "After regent resume, run: regent set-node --node %s %s".formatted(node, option));
  }
}
