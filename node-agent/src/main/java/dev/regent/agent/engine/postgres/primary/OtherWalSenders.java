package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.NodeId;
import java.util.List;

/**
 * Terminates the WAL senders that a switchover does not need, because a fast shutdown would wait
 * for the WAL sender of a frozen standby. The {@code receivers} stay connected, and so do enough
 * synchronous standbys to confirm the last commits. The commit library does not let the shutdown
 * cancel a commit's wait for that confirmation (S6).
 *
 * @param receivers the standbys that must receive the last WAL
 */
record OtherWalSenders(SqlSession session, List<NodeId> receivers) {
  /**
   * Terminates the WAL senders. The query avoids pg_stat_replication, which is slow to plan,
   * because pooled clients are already waiting.
   */
  void end() throws JobFailed {
    Sql names = Sql.array(receivers);
    session.run(
        "WITH sender AS (SELECT pid, sync_priority, flush_lsn,"
            + " (pg_stat_get_activity(pid)).application_name FROM pg_stat_get_wal_senders())"
            + " SELECT pg_terminate_backend(pid) FROM sender WHERE pid <> pg_backend_pid()"
            + " AND application_name <> 'regent_agent'"
            + " AND application_name <> ALL (?) AND pid NOT IN (SELECT pid"
            + " FROM sender WHERE sync_priority > 0"
            + " ORDER BY application_name = ANY (?) DESC, flush_lsn DESC NULLS LAST"
            + " LIMIT substring(current_setting('synchronous_standby_names'), '[0-9]+')::int)",
        names,
        names);
  }
}
