package dev.regent.agent.engine.postgres.upgrade;

import com.google.errorprone.annotations.CompileTimeConstant;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.upgrade.lists.FewNames;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.report.WarningCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Finds what the databases hold that an upgrade would lose, or that pg_upgrade refuses. */
public record PrimaryChecks(ServerContext server) {
  /** Returns the obstacles to an upgrade, each with its remedy. */
  public List<String> obstacles() throws JobFailed {
    List<String> found = new ArrayList<>();
    named(
            "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'logical'"
                + " AND NOT temporary AND slot_name !~ '^regent(logical|upgrade)_'")
        .ifPresent(names ->
            found.add(
                "the logical replication slots %s would be lost; let their consumers catch up, drop"
                        .formatted(names)
                    + " them, and create them again afterwards"));
    named("SELECT subname FROM pg_subscription WHERE subname !~ '^regent_upgrade_'")
        .ifPresent(names ->
            found.add(
                ("the subscriptions %s would lose their positions;"
                        + " drop them, and create them again afterwards")
                    .formatted(names)));
    named("SELECT gid FROM pg_prepared_xacts")
        .ifPresent(names ->
            found.add(
                "the prepared transactions %s are open; end them with COMMIT PREPARED or ROLLBACK"
                        .formatted(names)
                    + " PREPARED"));
    found.addAll(ofDatabases());
    if (server.warnings().now().stream().anyMatch(warning -> warning.is(WarningCode.ARCHIVING))) {
      found.add(
          "WAL archiving is failing, so the old version's last WAL would not be archived; see"
              + " regent status, and fix that first");
    }
    return found;
  }

  /**
   * Returns the obstacles in pg_database. The {@link Rehearsal}, a trial upgrade of a copy of the
   * schema, would find none of them, because it creates its own databases.
   */
  private List<String> ofDatabases() throws JobFailed {
    List<String> found = new ArrayList<>();
    named(
            "SELECT datname FROM pg_database WHERE datconnlimit = -2"
                + " OR datallowconn = (datname = 'template0')")
        .ifPresent(names ->
            found.add(
                "only template0 must refuse connections, which is not so for %s; change that with"
                        .formatted(names)
                    + " ALTER DATABASE ... ALLOW_CONNECTIONS, or drop a database that is invalid"));
    // From PostgreSQL 15 on, initdb gives the database postgres the OID 5, and pg_upgrade preserves
    // each database's OID. If that database was renamed, it would collide with the new cluster's
    // own database postgres.
    named("SELECT datname FROM pg_database WHERE oid = 5 AND datname <> 'postgres'")
        .ifPresent(name ->
            found.add(
                ("the database %s was created as postgres, and pg_upgrade cannot carry it over"
                        + " under another name; rename it to postgres for the upgrade, or replace"
                        + " it with a copy from CREATE DATABASE ... TEMPLATE")
                    .formatted(name)));
    if (lacks("template1")) {
      found.add(
          "pg_upgrade needs the database template1; run CREATE DATABASE template1 TEMPLATE"
              + " template0 IS_TEMPLATE true");
    }
    return found;
  }

  private boolean lacks(String database) throws JobFailed {
    try (SqlSession session = new Databases(server).open()) {
      return session.rows("SELECT 1 FROM pg_database WHERE datname = ?", database).isEmpty();
    }
  }

  /**
   * Returns an obstacle if the live server's lock table is too small for the rehearsal's pg_dump.
   * The dump must not fill that table, because clients need it too.
   */
  Optional<String> lackOfLocks() throws JobFailed {
    return new Databases(server)
            .rows(
                """
                  SELECT need FROM (SELECT 1 + count(*) / (SELECT sum(setting::int) FROM pg_settings
                      WHERE name IN ('max_connections', 'max_prepared_transactions'))
                    FROM pg_class WHERE relkind IN ('r', 'p', 'S') AND relpersistence <> 't'
                ) locks (need)
                  WHERE need > current_setting('max_locks_per_transaction')::int
                """)
            .stream()
            .map(row -> Long.valueOf(row.getFirst()))
            .max(Comparator.naturalOrder())
            .map(need ->
                ("pg_dump needs a lock on every table and sequence of a database, and"
                        + " the server has too few; run regent settings set"
                        + " max_locks_per_transaction=%d, and then regent restart --pending")
                    .formatted(2 * need));
  }

  /**
   * Returns a note if the operator has set max_locks_per_transaction, and the new version gets
   * fewer locks from the same value.
   */
  Optional<String> fewerLocks(int to) throws JobFailed {
    return named(
            "SELECT 2 * setting::int FROM pg_settings WHERE name ="
                + " 'max_locks_per_transaction' AND source <> 'default'")
        .filter(_ -> ClusterTraits.needsTwiceTheLocks(server, to))
        .map(twice ->
            ("PostgreSQL %d needs max_locks_per_transaction=%s for as many locks as now;"
                    + " set that before the upgrade")
                .formatted(to, twice));
  }

  /** Returns what the operator should know beforehand. */
  List<String> notes() throws JobFailed {
    List<String> notes = new ArrayList<>();
    long unlogged =
        new Databases(server)
            .sum("SELECT count(*) FROM pg_class WHERE relkind = 'r' AND relpersistence = 'u'");
    if (unlogged > 0) {
      notes.add(
          "unlogged tables (%d) will be empty afterwards, as after a switchover"
              .formatted(unlogged));
    }
    named(
            "SELECT slot_name FROM pg_replication_slots WHERE slot_type = 'physical'"
                + " AND NOT temporary AND slot_name !~ '^regent_'")
        .ifPresent(names ->
            notes.add(
                ("the physical replication slots %s are dropped;"
                        + " their consumers need a new base backup")
                    .formatted(names)));
    named(
            "SELECT spcname FROM pg_tablespace WHERE oid < 16384"
                + " AND (spcacl <> acldefault('t', spcowner) OR spcoptions IS NOT NULL)")
        .ifPresent(names ->
            notes.add(
                ("pg_upgrade drops the privileges and options of the tablespaces %s;"
                        + " set them again in the new version")
                    .formatted(names)));
    named(
            "SELECT split_part(unnest(setconfig), '=', 1) FROM pg_db_role_setting"
                + " WHERE setrole = 0 AND setdatabase = 0")
        .ifPresent(names ->
            notes.add(
                ("pg_upgrade drops the settings %s of ALTER ROLE ALL;"
                        + " set them again in the new version")
                    .formatted(names)));
    return notes;
  }

  private Optional<String> named(@CompileTimeConstant String query) throws JobFailed {
    try (SqlSession session = new Databases(server).open()) {
      return FewNames.of(session, Sql.of(query));
    }
  }
}
