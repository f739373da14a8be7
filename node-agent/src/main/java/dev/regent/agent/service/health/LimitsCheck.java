package dev.regent.agent.service.health;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;

/** Warns when 90% of the connections, WAL senders or replication slots are in use. */
record LimitsCheck(Warnings warnings) implements PeriodicChecks.Check {
  private static final String NEARLY_USED_UP =
      """
      SELECT string_agg(format('%s (%s%s)', name, current_setting(name), note), ', ') FROM (VALUES
        ('max_connections', '', current_setting('superuser_reserved_connections')::int
          + (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend')),
        ('max_wal_senders', ', of which Regent itself uses two',
          (SELECT count(*) FROM pg_stat_get_wal_senders())),
        ('max_replication_slots', '', (SELECT count(*) FROM pg_get_replication_slots()))
      ) AS resource (name, note, used) WHERE 10 * used >= 9 * current_setting(name)::int
      """;

  @Override
  public void run(SqlSession session) throws JobFailed {
    warnings.set(
        WarningCode.LIMITS,
        Optional.of(session.preparedRow(Sql.of(NEARLY_USED_UP)).getFirst())
            .filter(names -> !names.isEmpty())
            .map(names ->
                "At least 90% of these limits is in use, so new clients may be refused: "
                    + names
                    + ". Raise them with regent settings set, and then run regent restart"
                    + " --pending."));
  }
}
