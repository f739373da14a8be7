package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;

/**
 * Releases the commits that wait for a synchronous standby once no standby is required (S8).
 * PostgreSQL leaves that to the checkpointer, which may be busy with a checkpoint.
 *
 * <p>A checkpointer that has read the old settings can make commits wait again after the release.
 * As a periodic check, this class therefore repeats the release while commits wait.
 */
public final class CommitRelease implements PeriodicChecks.Check {
  /** The commit library accepts a release only from a session with this application name. */
  static final String APPLICATION = "regent_release";

  private static final Duration STEP = Duration.ofMillis(20);
  private static final Duration END_LIMIT = Duration.ofSeconds(5);

  private final ServerContext server;
  private boolean isAllowed;

  public CommitRelease(ServerContext server) {
    this.server = server;
  }

  /** Returns whether the running server has a commit library that can release commits. */
  static boolean isAvailable(SqlSession session) throws JobFailed {
    return !session.constant("SELECT current_setting('regent.release_commits', true)").isEmpty();
  }

  /**
   * Releases the waiting commits, and lets the periodic check repeat the release. The ledger must
   * already have recorded that commits need no synchronous standby.
   */
  public synchronized void begin() throws JobFailed {
    isAllowed = true;
    release(server.sql());
  }

  /** Keeps the periodic check from releasing any more commits. */
  public synchronized void stop() {
    isAllowed = false;
  }

  /**
   * Stops like {@link #stop}, and also terminates every backend in which a canceled job or an
   * earlier daemon has left a release unfinished. Such a backend could otherwise turn synchronous
   * replication off after it has been turned on again.
   */
  public void stopAndAwaitEnd() throws JobFailed, IOException {
    stop();
    if (!server.waits().until(this::endUnfinished, STEP, END_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.SQL_FAILED,
          "synchronous replication cannot be turned on, because a session does not end; look for "
              + APPLICATION
              + " in pg_stat_activity");
    }
  }

  /** Terminates the releasing sessions, and returns whether there were none. */
  private boolean endUnfinished() throws JobFailed {
    return server
        .sql()
        .isTrue(
            "SELECT count(pg_terminate_backend(pid)) = 0 FROM pg_stat_get_activity(NULL)"
                + " WHERE application_name = ? AND pg_get_userbyid(usesysid) = ?"
                + " AND pid <> pg_backend_pid()",
            APPLICATION,
            RolePasswords.SUPERUSER_ROLE);
  }

  @Override
  public synchronized void run(SqlSession session) throws JobFailed {
    if (isAllowed && areWaitingInVain(session)) {
      release(session);
    }
  }

  private static boolean areWaitingInVain(SqlSession session) throws JobFailed {
    return session.isTrue(
        "SELECT current_setting('synchronous_standby_names') = '' AND EXISTS ("
            + "SELECT FROM pg_stat_get_activity(NULL)"
            + " WHERE wait_event_type = 'IPC' AND wait_event = 'SyncRep')");
  }

  private static void release(SqlSession session) throws JobFailed {
    if (isAvailable(session)) {
      // The name is set in a separate round trip, so that it is visible in pg_stat_activity before
      // the release can begin. stopAndAwaitEnd finds unfinished releases by that name.
      session.run("SET application_name = ?", APPLICATION);
      // These statements are sent separately too, because old minor releases refuse two statements
      // in one message on a replication connection.
      session.run("SET regent.release_commits = on");
      session.run("RESET application_name");
    }
  }
}
