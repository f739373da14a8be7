package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;

/**
 * Waits until the live server or its copy ({@link CopyServer}) has caught up with the other, in one
 * database. A snapshot that is then taken on the server that has caught up sees every transaction
 * that the other server showed before the wait.
 */
record ReplicationBarrier(SqlSession live, SqlSession copy, Waits waits) {
  private static final Duration STEP = Duration.ofMillis(2);
  private static final Duration LIMIT = Duration.ofMinutes(1);

  /**
   * How long a commit is assumed to take at most, unless it waits for a synchronous standby. A
   * transaction that matches {@link #BUSY} for longer is assumed to be running a statement, so
   * {@link #awaitLive} stops waiting for it.
   */
  private static final Duration LONGEST_COMMIT = Duration.ofSeconds(3);

  private static final String BUSY =
      " FROM pg_stat_activity WHERE datname = current_database() AND backend_xid IS NOT NULL"
          + " AND coalesce(wait_event_type, '') NOT IN ('Client', 'Lock', 'Timeout')";
  private static final String NONE_LEFT =
      "SELECT count(*) = 0" + BUSY + " AND backend_xid = ANY (?::xid[])";

  /**
   * Waits until every transaction that is visible on the live server now is visible on the copy.
   */
  void awaitCopy() throws JobFailed, IOException {
    String marker = UUID.randomUUID().toString();
    live.run("UPDATE regent_upgrade.state SET marker = ?", marker);
    if (!waits.until(
        () -> copy.isTrue("SELECT marker = ? FROM regent_upgrade.state", marker), STEP, LIMIT)) {
      throw OnlineUpgrade.failed(
          "the rows cannot be compared, because the copy is more than %s behind; see regent status"
              .formatted(DurationFormat.of(LIMIT)));
    }
  }

  /**
   * Waits until every transaction that is visible on the copy now is visible on the live server.
   * The copy can be ahead, because it receives a commit at once, whereas the live server makes that
   * commit visible only after the synchronous standby has confirmed it.
   */
  void awaitLive() throws JobFailed, IOException {
    String busy = live.value("SELECT coalesce(array_agg(backend_xid), '{}')" + BUSY);
    long start = waits.now();
    while (!waits.until(() -> live.isTrue(NONE_LEFT, busy), STEP, LONGEST_COMMIT)
        && !live.isTrue(NONE_LEFT + " AND wait_event = 'SyncRep'", busy)) {
      if (waits.passed(start, LIMIT)) {
        throw OnlineUpgrade.failed(
            "the rows cannot be compared, because commits are waiting for a synchronous standby;"
                + " see regent status");
      }
    }
  }

  /** Returns a transaction ID of the copy below which all transactions have ended. */
  String horizonOfCopy() throws JobFailed {
    return copy.value("SELECT txid_snapshot_xmin(txid_current_snapshot()) % 4294967296");
  }
}
