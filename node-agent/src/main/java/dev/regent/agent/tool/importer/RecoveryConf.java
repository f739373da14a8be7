package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.KeyMapping.Kind.IMPORTED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.UNNEEDED;

import dev.regent.config.settings.parameters.SettingValues;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * What Patroni's {@code recovery_conf} gives a member whenever that member is a standby.
 *
 * @param settings the commands, which PostgreSQL uses only during recovery
 */
record RecoveryConf(Map<String, String> settings, Duration delay, List<KeyMapping> fates) {
  static final String PATH = "postgresql.recovery_conf";

  private static final String DELAY = "recovery_min_apply_delay";
  private static final List<String> COMMANDS =
      List.of("restore_command", "archive_cleanup_command", "recovery_end_command");
  private static final List<String> TARGETS =
      List.of(
          "recovery_target",
          "recovery_target_lsn",
          "recovery_target_name",
          "recovery_target_time",
          "recovery_target_xid");

  static RecoveryConf of(PatroniFile file) throws Unreadable {
    Map<String, String> settings = new LinkedHashMap<>();
    List<KeyMapping> fates = new ArrayList<>();
    Duration delay = Duration.ZERO;
    for (Map.Entry<String, YamlValue> entry : file.get(PATH).entries().entrySet()) {
      String name = entry.getKey().toLowerCase(Locale.ROOT);
      String path = file.source(PATH) + "." + entry.getKey();
      String value = entry.getValue().text().orElse("");
      if (value.isEmpty()) {
        continue;
      }
      if (COMMANDS.contains(name)) {
        file.requireDecoded(path, value);
        settings.put(name, value);
        fates.add(new KeyMapping(path, IMPORTED, "settings." + name));
      } else if (name.equals(DELAY)) {
        delay = delay(file, path, value);
        fates.add(new KeyMapping(path, IMPORTED, "delay"));
      } else if (TARGETS.contains(name)) {
        throw file.problem(
            path,
            "stops this standby's replay, and Regent would replay past that target; remove the"
                + " key, or leave this member out");
      } else {
        fates.add(new KeyMapping(path, UNNEEDED, "Regent sets this itself."));
      }
    }
    return new RecoveryConf(settings, delay, fates);
  }

  private static Duration delay(PatroniFile file, String path, String value) throws Unreadable {
    Optional<Duration> delay = SettingValues.time(value, "ms");
    if (delay.isEmpty()) {
      throw file.problem(path, "is not a time that Regent can read; write it like 30min or 8h");
    }
    if (delay.get().isPositive() && path.startsWith(PatroniFile.DCS)) {
      throw file.problem(
          path,
          "delays every standby, and Regent never promotes a delayed one; move the key to the"
              + " files of the members that are to stay delayed");
    }
    return delay.get();
  }
}
