package dev.regent.agent.engine.postgres.sql;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.NodeId;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives Regent and its standbys precedence when other clients have used up {@code max_wal_senders}.
 * PostgreSQL cannot reserve WAL senders for a role, so the newest of the other clients are
 * disconnected. Base backups are disconnected last, because they cannot resume.
 */
public final class WalSenderLimit {
  private static final Logger LOG = LoggerFactory.getLogger(WalSenderLimit.class);

  private static final Duration STEP = Duration.ofMillis(10);
  private static final int STEPS = 30;

  private WalSenderLimit() {}

  /** Disconnects as few clients as it takes to leave {@code wanted} WAL senders free. */
  public static void makeRoom(SqlSession session, int wanted) throws JobFailed {
    for (List<String> ended :
        session.rows(
            "SELECT usename, application_name, pid, pg_terminate_backend(pid) FROM ("
                + "SELECT pid, usename, application_name FROM pg_stat_replication"
                + " WHERE usename <> ALL (?) ORDER BY state = 'backup', backend_start DESC"
                + " LIMIT greatest(0, (SELECT count(*) FROM pg_stat_replication) + ?"
                + " - current_setting('max_wal_senders')::int)) newest",
            Sql.array(RolePasswords.ROLES),
            wanted)) {
      LOG.warn(
          "Disconnected the replication client \"{}\" of role {}, because no WAL sender was left"
              + " for Regent or a standby. Raise max_wal_senders.",
          ended.get(1),
          Quote.forMessage(ended.get(0)));
      awaitEnd(session, ended.get(2));
    }
  }

  /** Frees a WAL sender for a standby's WAL receiver, unless that receiver is already connected. */
  public static void makeRoomFor(SqlSession upstream, NodeId standby) throws JobFailed {
    if (upstream.isTrue(
        "SELECT count(*) = 0 FROM pg_stat_replication WHERE application_name = ? AND ?",
        standby,
        NodeSenders.IS_NODE)) {
      makeRoom(upstream, 1);
    }
  }

  /**
   * Waits briefly for a terminated WAL sender to exit. If it takes longer, the new connection is
   * refused and attempted again later.
   */
  private static void awaitEnd(SqlSession session, String pid) throws JobFailed {
    for (int step = 0;
        step < STEPS
            && session.isTrue("SELECT count(*) > 0 FROM pg_stat_replication WHERE pid = ?", pid);
        step++) {
      Waits.pause(STEP);
    }
  }
}
