package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.commits.CommitLibrary;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * What the temporary servers of an upgrade must have in common with the live one.
 *
 * @param superuser the role that initdb created
 * @param settings the server settings without which the schema cannot be dumped or restored
 */
record ClusterTraits(
    String superuser,
    String encoding,
    String collate,
    String ctype,
    boolean checksums,
    long segmentBytes,
    Map<String, String> settings) {

  private static final int FIRST_WITH_FIXED_LOCK_TABLE = 19;

  static ClusterTraits read(ServerContext server) throws JobFailed {
    try (SqlSession session = new Databases(server).open()) {
      List<String> row =
          session.row(
              "SELECT (SELECT rolname FROM pg_authid WHERE oid = 10),"
                  + " pg_encoding_to_char(encoding),"
                  + " datcollate, datctype, current_setting('data_checksums')"
                  + " FROM pg_database WHERE datname = 'template0'");
      Map<String, String> settings = new TreeMap<>();
      session
          .rows(
              "SELECT name, setting FROM pg_settings WHERE name IN ('max_connections',"
                  + " 'max_locks_per_transaction', 'shared_preload_libraries',"
                  + " 'dynamic_library_path')")
          .forEach(setting -> settings.put(setting.get(0), setting.get(1)));
      // Use only the operator's libraries. If Regent has started the server, it may have added its
      // commit library, which fits only this version.
      if (session.value("SHOW hba_file").equals(server.layout().hba().toString())) {
        settings.put(CommitLibrary.PRELOAD, new CommitLibrary(server).operatorsLibraries(session));
      }
      return new ClusterTraits(
          row.get(0),
          row.get(1),
          row.get(2),
          row.get(3),
          row.get(4).equals("on"),
          FlushPosition.segmentBytes(session),
          settings);
    }
  }

  /**
   * Returns whether version {@code major} gets only half as many locks as the live server from the
   * same max_locks_per_transaction.
   */
  static boolean needsTwiceTheLocks(ServerContext live, int major) {
    return Versions.of(live.layout()) < FIRST_WITH_FIXED_LOCK_TABLE
        && major >= FIRST_WITH_FIXED_LOCK_TABLE;
  }

  /** Returns the value of {@code max_locks_per_transaction}. */
  long locks() {
    return Long.parseLong(Objects.requireNonNull(settings.get("max_locks_per_transaction")));
  }
}
