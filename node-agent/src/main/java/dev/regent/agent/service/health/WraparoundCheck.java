package dev.regent.agent.service.health;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reports the age of transaction IDs and multixacts, and what holds VACUUM back (Q7 to Q9). */
final class WraparoundCheck implements PeriodicChecks.Check {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  /**
   * Queries the ages and the size of pg_multixact/members, in which each file has 32 pages. The
   * size is reported as 0 from PostgreSQL 19 on, which has no limit on the number of members.
   */
  private static final String AGES =
      """
      SELECT max(age(datfrozenxid)), max(mxid_age(datminmxid)),
        (SELECT count(*) * 32 * current_setting('block_size')::int
          FROM pg_ls_dir('pg_multixact/members')
          WHERE current_setting('server_version_num')::int < 190000), pg_is_in_recovery(),
        current_setting('autovacuum_freeze_max_age'),
        current_setting('autovacuum_multixact_freeze_max_age')
      FROM pg_database WHERE datconnlimit <> -2
      """;

  /**
   * Finds what holds VACUUM back the most. At equal age, an open transaction is named before a
   * snapshot, because snapshots inherit the age of the oldest open transaction.
   */
  private static final String OBSTACLE =
      """
      SELECT text FROM (
        SELECT age(transaction), 0, format('the prepared transaction %L. Run COMMIT PREPARED %1$L'
          ' or ROLLBACK PREPARED %1$L in database %s', gid, database) FROM pg_prepared_xacts
        UNION ALL
        SELECT greatest(age(backend_xid), age(backend_xmin)),
          CASE WHEN age(backend_xid) >= coalesce(age(backend_xmin), 0) THEN 1 ELSE 3 END,
          format('a session of role %s. Run SELECT pg_terminate_backend(%s)', usename, pid)
        FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()
        UNION ALL
        SELECT greatest(age(backend_xmin), age(slot.xmin)), 2,
          format('the feedback of standby %s. End the oldest query there, or turn'
            ' hot_standby_feedback off', application_name)
        FROM pg_stat_replication LEFT JOIN pg_replication_slots slot ON active_pid = pid
        UNION ALL
        SELECT greatest(age(xmin), age(catalog_xmin)), 4,
          format('the replication slot %s. Let its consumer catch up, or run'
            ' SELECT pg_drop_replication_slot(%1$L)', slot_name) FROM pg_replication_slots
      ) AS holder (age, rank, text) WHERE age > ? ORDER BY age DESC, rank LIMIT 1
      """;

  private final ServerContext server;
  private volatile Optional<NodeHealth.Ages> ages = Optional.empty();

  WraparoundCheck(ServerContext server) {
    this.server = server;
  }

  Optional<NodeHealth.Ages> ages() {
    return ages;
  }

  @Override
  public void run(SqlSession session) throws JobFailed {
    List<String> row = session.row(AGES);
    NodeHealth.Ages now =
        new NodeHealth.Ages(
            Long.parseLong(row.get(0)), Long.parseLong(row.get(1)), Long.parseLong(row.get(2)));
    ages = Optional.of(now);
    boolean overdue = isOverdue(now, Long.parseLong(row.get(4)), Long.parseLong(row.get(5)));
    Optional<String> warning =
        now.needsWarning() && row.get(3).equals("f")
            ? warning(session, now, overdue)
            : Optional.empty();
    server.warnings().set(WarningCode.WRAPAROUND, warning);
    boolean vacuums =
        warning.isPresent() && session.isTrue("SELECT count(*) > 0 FROM pg_stat_progress_vacuum");
    server
        .warnings()
        .set(
            WarningCode.WRAPAROUND_VACUUM,
            Optional.of("A switchover would interrupt the running VACUUM that prevents wraparound.")
                .filter(_ -> vacuums));
  }

  /**
   * Returns whether autovacuum is overdue. Autovacuum lets the ages grow to
   * autovacuum_freeze_max_age and autovacuum_multixact_freeze_max_age. These settings may be above
   * half of the wraparound limit, where warnings begin. An age beyond that half is therefore
   * overdue only if it also exceeds its setting by a tenth. At three quarters of the limit, it is
   * always overdue.
   */
  static boolean isOverdue(NodeHealth.Ages now, long freezeMaxAge, long multixactFreezeMaxAge) {
    NodeHealth.Ages beyondSettings =
        new NodeHealth.Ages(
            now.transactions() > freezeMaxAge * 11 / 10 ? now.transactions() : 0,
            now.multixacts() > multixactFreezeMaxAge * 11 / 10 ? now.multixacts() : 0,
            now.memberBytes());
    return now.isUrgent() || beyondSettings.needsWarning();
  }

  private Optional<String> warning(SqlSession session, NodeHealth.Ages now, boolean overdue)
      throws JobFailed {
    List<List<String>> obstacle = session.rows(OBSTACLE, now.transactions() / 2);
    if (obstacle.isEmpty() && !overdue) {
      return Optional.empty();
    }
    String cause =
        obstacle.isEmpty()
            ? oldestTable(session, now.isOfTransactions())
            : "VACUUM is held back by " + obstacle.getFirst().getFirst();
    return Optional.of(
        "%d%% of the %s are used, and PostgreSQL refuses writes at 100%%. %s."
            .formatted(
                (int) (100 * now.share()),
                now.isOfTransactions() ? "transaction IDs" : "multixacts",
                Quote.forMessage(cause)));
  }

  private String oldestTable(SqlSession catalog, boolean ofTransactions) throws JobFailed {
    String database =
        catalog.value(
            "SELECT datname FROM pg_database WHERE datconnlimit <> -2"
                + " ORDER BY ? DESC, datallowconn DESC LIMIT 1",
            ofTransactions ? Sql.of("age(datfrozenxid)") : Sql.of("mxid_age(datminmxid)"));
    try (SqlSession session = server.sessions().in(server.sessions().own(), database)) {
      String table =
          session.valueWithin(
              LIMIT,
              "SELECT oid::regclass FROM pg_class WHERE relkind IN ('r', 'm', 't')"
                  + " ORDER BY ? DESC, relpages DESC LIMIT 1",
              ofTransactions ? Sql.of("age(relfrozenxid)") : Sql.of("mxid_age(relminmxid)"));
      return "The oldest table is %s. Run VACUUM (FREEZE) %1$s in database %s"
          .formatted(table, database);
    } catch (JobFailed closed) {
      return "Run VACUUM (FREEZE) in database %s, which Regent cannot read (%s)"
          .formatted(database, SqlSession.briefly(closed));
    }
  }
}
