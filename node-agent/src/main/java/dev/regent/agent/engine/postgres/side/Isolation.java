package dev.regent.agent.engine.postgres.side;

import dev.regent.config.settings.parameters.RemovedSettings;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings that keep a second PostgreSQL server on a data node from disturbing the live server,
 * the WAL archive or other systems. Each constant is one purpose of such a server.
 */
public enum Isolation {
  /**
   * A copy that is restored from a backup and is still in recovery. Background workers cannot be
   * disabled, because a hot standby cannot lower {@code max_worker_processes}. Job schedulers still
   * do not run: they start only when recovery ends, and this server is configured to exit at that
   * point (B1).
   */
  INSPECTION,
  /** A restored copy that ends its recovery, to be tested or to become the live database. */
  PROMOTION,
  /**
   * A temporary server of {@code pg_upgrade}, either in the real upgrade or in its trial run on a
   * copy of the schema.
   */
  REHEARSAL,
  /**
   * The second server of an online upgrade, which runs the major version that clients are not
   * using. Its subscriptions run, but it preloads no libraries (U6).
   */
  ONLINE_COPY;

  private static final int FIRST_WITH_ARCHIVE_LIBRARY = 15;

  /** Returns the settings for a server of this major version, whose socket is in {@code run}. */
  public Map<String, String> settings(int major, Path run) {
    Map<String, String> settings = new TreeMap<>(ofPurpose());
    settings.put("archive_cleanup_command", "");
    if (major >= FIRST_WITH_ARCHIVE_LIBRARY) {
      settings.put("archive_library", "");
    }
    settings.put("external_pid_file", "");
    settings.put("huge_pages", "off");
    settings.put("log_destination", "stderr");
    settings.put("logging_collector", "off");
    settings.put("shared_buffers", "128MB");
    if (!RemovedSettings.isGone("stats_temp_directory", major)) {
      // Use a directory of its own, because a starting server deletes the statistics that it finds
      // there.
      settings.put("stats_temp_directory", "pg_stat_tmp");
    }
    settings.put("unix_socket_directories", run.toString());
    return settings;
  }

  private Map<String, String> ofPurpose() {
    return switch (this) {
      // If a client called pg_wal_replay_resume() at the recovery target, the copy would be
      // promoted. The recovery_end_command prevents that, because an exit status above 125 is fatal
      // to the server.
      case INSPECTION ->
          Map.of(
              "archive_mode", "off",
              "max_logical_replication_workers", "0",
              "recovery_end_command", "exit 126");
      case PROMOTION ->
          Map.of(
              "archive_mode", "off",
              "hot_standby", "off",
              "max_logical_replication_workers", "0",
              "max_worker_processes", "0",
              "recovery_end_command", "",
              "recovery_target_action", "promote");
      case REHEARSAL ->
          Map.of(
              "autovacuum", "off",
              "listen_addresses", "",
              "max_logical_replication_workers", "0",
              "max_wal_senders", "0",
              "max_worker_processes", "0");
      // The archive_command discards this server's WAL, so that it is not archived later, when this
      // server has become the live one.
      case ONLINE_COPY ->
          Map.of(
              "archive_command", "exit 0",
              "restore_command", "",
              "shared_preload_libraries", "");
    };
  }
}
