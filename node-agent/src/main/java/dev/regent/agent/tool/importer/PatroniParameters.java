package dev.regent.agent.tool.importer;

import static dev.regent.agent.tool.importer.KeyMapping.Kind.IGNORED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.IMPORTED;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.MANUAL;
import static dev.regent.agent.tool.importer.KeyMapping.Kind.UNNEEDED;

import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.config.patroni.PatroniValues;
import dev.regent.config.settings.check.ValueFormats;
import dev.regent.config.settings.parameters.ServerParameters;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The PostgreSQL settings that Patroni gives one member, and what became of each parameter. They
 * come from the member's own section and from Patroni's cluster-wide "dynamic configuration",
 * {@code bootstrap.dcs}.
 *
 * <p>The rules are those of {@code _process_postgresql_parameters} and {@code CMDLINE_OPTIONS} in
 * Patroni 4.
 */
record PatroniParameters(Map<String, String> settings, List<KeyMapping> fates) {
  static final String LOCAL = "postgresql.parameters";
  static final String DYNAMIC = PatroniFile.DCS + "." + LOCAL;

  private static final long MEGABYTE = 1 << 20;
  private static final long SEGMENT_MEGABYTES = 16;

  /** The minimum of each of these parameters. Patroni replaces a lower value with its default. */
  private static final Map<String, Integer> MINIMUM =
      Map.of(
          "max_connections", 25,
          "max_wal_senders", 3,
          "wal_keep_segments", 1,
          "max_prepared_transactions", 0,
          "max_locks_per_transaction", 32,
          "max_replication_slots", 4,
          "max_worker_processes", 2);

  /**
   * The parameters that Patroni takes only from the dynamic configuration, in addition to those in
   * {@link #MINIMUM}.
   */
  private static final Set<String> DYNAMIC_ONLY =
      Set.of("wal_level", "wal_keep_size", "track_commit_timestamp");

  /**
   * The recovery settings that Patroni takes only from {@code recovery_conf}. The remaining
   * recovery settings are not listed, because Regent sets them itself.
   */
  private static final Set<String> RECOVERY =
      Set.of(
          "archive_cleanup_command",
          "pause_at_recovery_target",
          "promote_trigger_file",
          "recovery_end_command",
          "restore_command",
          "standby_mode",
          "trigger_file");

  /**
   * Reads a member's parameters. Its own parameters override those of the dynamic configuration.
   */
  static PatroniParameters of(PatroniFile file) throws Unreadable {
    PatroniParameters result = new PatroniParameters(new LinkedHashMap<>(), new ArrayList<>());
    for (String section : List.of(DYNAMIC, LOCAL)) {
      YamlValue parameters = file.get(section);
      if (parameters.isTruthy() && !(parameters instanceof YamlValue.Mapping)) {
        throw file.problem(section, "must be a map of names and values");
      }
      for (Map.Entry<String, YamlValue> entry : parameters.entries().entrySet()) {
        String name = entry.getKey().toLowerCase(Locale.ROOT);
        result.fates.add(result.take(section, name, entry.getValue()));
      }
    }
    for (Map.Entry<String, String> setting : result.settings.entrySet()) {
      file.requireDecoded("the parameter " + setting.getKey(), setting.getValue());
    }
    result.convertWalKeepSegments();
    return result;
  }

  private KeyMapping take(String section, String name, YamlValue value) {
    if (!ValueFormats.isSettingName(name)) {
      return new KeyMapping(
          section, IGNORED, "A key here is not the name of a PostgreSQL setting.");
    }
    String path = section + "." + name;
    if (name.equals(PatroniReplication.NAMES)) {
      return new KeyMapping(
          path, IMPORTED, "mode and confirmations, unless synchronous_mode is on");
    }
    if (name.equals("recovery_min_apply_delay")) {
      return new KeyMapping(path, IGNORED, "Patroni takes a delay only from recovery_conf.");
    }
    if (isSetByRegent(name)) {
      return new KeyMapping(path, UNNEEDED, "Regent sets this itself.");
    }
    if (name.equals("cluster_name") || (section.equals(LOCAL) && isDynamicOnly(name))) {
      return new KeyMapping(path, IGNORED, "Patroni does not take this parameter from here.");
    }
    if (RECOVERY.contains(name)) {
      return new KeyMapping(
          path, IGNORED, "Patroni ignores recovery settings among the parameters.");
    }
    if (value.text().isEmpty()) {
      settings.remove(name);
      return new KeyMapping(path, IGNORED, "It has no value, so Patroni does not set it.");
    }
    Optional<String> accepted = accepted(name, text(name, value));
    accepted.ifPresent(text -> settings.put(name, text));
    return accepted.isPresent()
        ? new KeyMapping(path, IMPORTED, "settings." + name.replace("keep_segments", "keep_size"))
        : new KeyMapping(
            path, MANUAL, "Patroni rejects this value and uses its default. Check it.");
  }

  /**
   * Returns a value as text, with a YAML boolean as on or off. For an extension's setting, which
   * may be a string, a boolean stays Python's True or False, as Patroni passes it.
   */
  private static String text(String name, YamlValue value) {
    return value instanceof YamlValue.Bool(boolean on) && !name.contains(".")
        ? (on ? "on" : "off")
        : value.text().orElseThrow();
  }

  private static Optional<String> accepted(String name, String value) {
    Integer minimum = MINIMUM.get(name);
    if (minimum != null) {
      return PatroniValues.parseInteger(value)
          .filter(number -> number >= minimum && number <= Integer.MAX_VALUE)
          .map(String::valueOf);
    }
    return switch (name) {
      case "wal_level" ->
          Optional.of(value.toLowerCase(Locale.ROOT).replace("hot_standby", "replica"))
              .filter(List.of("replica", "logical")::contains);
      case "wal_keep_size" ->
          PatroniValues.parseInteger(value)
              .or(() -> PatroniValues.parseBytes(value).map(bytes -> bytes / MEGABYTE))
              .filter(megabytes -> megabytes >= SEGMENT_MEGABYTES)
              .map(_ -> value);
      case "track_commit_timestamp" -> PatroniValues.parseBoolean(value).map(_ -> value);
      default -> Optional.of(value);
    };
  }

  /**
   * Converts {@code wal_keep_segments} to {@code wal_keep_size}, because PostgreSQL 13 and later do
   * not start with the former.
   */
  private void convertWalKeepSegments() {
    String segments = settings.remove("wal_keep_segments");
    if (segments != null) {
      settings.putIfAbsent("wal_keep_size", Long.parseLong(segments) * SEGMENT_MEGABYTES + "MB");
    }
  }

  private static boolean isDynamicOnly(String name) {
    return MINIMUM.containsKey(name) || DYNAMIC_ONLY.contains(name);
  }

  /**
   * Returns whether Regent sets a parameter itself. unix_socket_directories is imported anyway,
   * because Regent only adds its own directory to the operator's.
   */
  private static boolean isSetByRegent(String name) {
    return !name.equals("unix_socket_directories")
        && (ServerParameters.isOwned(name)
            || ServerParameters.fixed(Versions.NEWEST).containsKey(name));
  }
}
