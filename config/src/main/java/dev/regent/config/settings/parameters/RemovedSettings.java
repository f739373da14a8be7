package dev.regent.config.settings.parameters;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The settings that PostgreSQL 13 to 19 have removed or renamed. A server of such a version refuses
 * to start if its configuration contains one.
 */
public final class RemovedSettings {
  private static final String SEGMENTS = "wal_keep_segments";
  private static final int SEGMENT_MEGABYTES = 16;

  /** The first major version without each setting. */
  private static final SortedMap<String, Integer> SINCE = new TreeMap<>();

  static {
    SINCE.put(SEGMENTS, 13);
    SINCE.put("operator_precedence_warning", 14);
    SINCE.put("vacuum_cleanup_index_scale_factor", 14);
    SINCE.put("stats_temp_directory", 15);
    SINCE.put("force_parallel_mode", 16);
    SINCE.put("promote_trigger_file", 16);
    SINCE.put("vacuum_defer_cleanup_age", 16);
    SINCE.put("db_user_namespace", 17);
    SINCE.put("old_snapshot_threshold", 17);
    SINCE.put("trace_recovery_messages", 17);
    SINCE.put("escape_string_warning", 19);
    SINCE.put("io_workers", 19);
  }

  private RemovedSettings() {}

  /** Returns whether this major version no longer knows the setting. */
  public static boolean isGone(String name, int major) {
    return major >= SINCE.getOrDefault(lower(name), Integer.MAX_VALUE);
  }

  /** Returns the setting that replaces one that is gone, if there is one. */
  public static Optional<Map.Entry<String, String>> successor(String name, String value) {
    return switch (lower(name)) {
      case SEGMENTS ->
          Optional.of(value.strip())
              .filter(count -> count.matches("[0-9]{1,8}"))
              .map(count ->
                  Map.entry("wal_keep_size", Long.parseLong(count) * SEGMENT_MEGABYTES + "MB"));
      case "force_parallel_mode" -> Optional.of(Map.entry("debug_parallel_query", value));
      case "io_workers" -> Optional.of(Map.entry("io_max_workers", value));
      default -> Optional.empty();
    };
  }

  /**
   * Returns the settings without those that this major version has removed. A removed setting that
   * has a successor is converted to it.
   */
  public static SortedMap<String, String> translated(Map<String, String> settings, int major) {
    SortedMap<String, String> known = new TreeMap<>(settings);
    settings.forEach((name, value) -> {
      if (isGone(name, major)) {
        known.remove(name);
        successor(name, value).ifPresent(next -> known.putIfAbsent(next.getKey(), next.getValue()));
      }
    });
    return known;
  }

  /** Describes, for the operator, whether a removed setting is converted or dropped. */
  public static String describe(String name, String value) {
    return successor(name, value)
        .map(next -> "%s becomes %s = %s".formatted(name, next.getKey(), next.getValue()))
        .orElseGet(() ->
            "%s is dropped, because PostgreSQL %d removed it"
                .formatted(name, SINCE.get(lower(name))));
  }

  private static String lower(String name) {
    return name.toLowerCase(Locale.ROOT);
  }
}
