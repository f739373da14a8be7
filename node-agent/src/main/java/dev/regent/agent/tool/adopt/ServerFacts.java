package dev.regent.agent.tool.adopt;

import dev.regent.agent.engine.postgres.Adoption;
import dev.regent.agent.engine.postgres.sql.PlainSql;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The facts that a running server reports about itself before Regent takes over its management.
 *
 * @param settings the settings that matter for that takeover, by name
 * @param slots the name, type and activity of each replication slot
 * @param standbys the name, address, state, sync_state and replay lag in bytes of each standby
 * @param upstream on a standby, the WAL sender's address, the WAL receiver's state and the replay
 *     lag
 * @param tablespaces the name and location of each tablespace
 * @param files the files from which the server's settings come
 * @param altered the names of the settings that were made with ALTER SYSTEM
 */
record ServerFacts(
    boolean standby,
    String systemId,
    int timeline,
    Map<String, String> settings,
    List<List<String>> slots,
    List<List<String>> standbys,
    List<List<String>> upstream,
    List<List<String>> tablespaces,
    List<String> files,
    List<String> altered) {
  private static final String SETTINGS =
      "SELECT name, replace(setting, chr(10), ' ') FROM pg_settings WHERE name IN"
          + " ('archive_command', 'archive_mode', 'config_file', 'data_checksums', 'hba_file',"
          + " 'ident_file', 'listen_addresses', 'max_replication_slots', 'max_wal_senders', 'port',"
          + " 'primary_slot_name', 'server_version', 'server_version_num', 'ssl', 'ssl_cert_file',"
          + " 'synchronous_commit', 'synchronous_standby_names', 'unix_socket_directories',"
          + " 'wal_level', 'wal_log_hints', 'archive_library', 'recovery_min_apply_delay',"
          + " 'wal_keep_size', 'max_slot_wal_keep_size')";

  private static final String STANDBYS =
      "SELECT application_name, coalesce(host(client_addr), 'socket'), state, sync_state,"
          + " CASE WHEN pg_is_in_recovery() THEN 0 ELSE pg_current_wal_lsn() - CASE"
          + " WHEN ?::boolean AND replay_lsn IS NOT NULL THEN flush_lsn ELSE replay_lsn END"
          + " END::bigint FROM pg_stat_replication ORDER BY 1, 2";

  private static final String UPSTREAM =
      "SELECT sender_host || ':' || sender_port, status, (latest_end_lsn - CASE"
          + " WHEN current_setting('recovery_min_apply_delay') = '0' THEN pg_last_wal_replay_lsn()"
          + " ELSE pg_last_wal_receive_lsn() END)::bigint FROM pg_stat_wal_receiver"
          + " WHERE status <> 'connecting'";

  /**
   * Asks the server.
   *
   * @param hasDelayedNode whether a data node replays late on purpose. The standbys' lags are then
   *     those of receiving the WAL.
   */
  static ServerFacts ask(PlainSql sql, boolean hasDelayedNode) throws IOException {
    Map<String, String> settings = new TreeMap<>();
    sql.rows(SETTINGS).forEach(row -> settings.put(row.get(0), row.get(1)));
    List<String> self =
        sql.rows(
                "SELECT pg_is_in_recovery(), s.system_identifier,"
                    // The control file has a new primary's timeline only after its first
                    // checkpoint.
                    + " CASE WHEN pg_is_in_recovery() THEN c.timeline_id ELSE"
                    + " ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END"
                    + " FROM pg_control_system() s, pg_control_checkpoint() c")
            .getFirst();
    return new ServerFacts(
        self.get(0).equals("t"),
        self.get(1),
        Integer.parseInt(self.get(2)),
        settings,
        sql.rows(
            "SELECT slot_name, slot_type, CASE WHEN active THEN 'active' ELSE 'inactive' END"
                + " FROM pg_replication_slots ORDER BY 1"),
        sql.rows(STANDBYS, Boolean.toString(hasDelayedNode)),
        sql.rows(UPSTREAM),
        sql.rows(
            "SELECT spcname, pg_tablespace_location(oid) FROM pg_tablespace"
                + " WHERE pg_tablespace_location(oid) <> ''"),
        first(sql.rows("SELECT DISTINCT sourcefile FROM pg_file_settings ORDER BY 1")),
        first(
            sql.rows(
                "SELECT name FROM pg_file_settings"
                    + " WHERE sourcefile LIKE '%/postgresql.auto.conf' ORDER BY 1")));
  }

  private static List<String> first(List<List<String>> rows) {
    return rows.stream().map(List::getFirst).toList();
  }

  String setting(String name) {
    return settings.getOrDefault(name, "");
  }

  int number(String name) {
    return Integer.parseInt(settings.getOrDefault(name, "0"));
  }

  int major() {
    return number("server_version_num") / 10_000;
  }

  Adoption.ServerFiles ownFiles() {
    return new Adoption.ServerFiles(
        Path.of(setting("config_file")),
        Path.of(setting("hba_file")),
        Path.of(setting("ident_file")));
  }
}
