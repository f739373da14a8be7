package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.commits.CommitRelease;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Puts a rule, which is a value of {@code synchronous_standby_names}, in force for every backend
 * (S1).
 *
 * <p>Three kinds of process decide whether a commit waits. A backend reloads its settings before
 * its next statement. The checkpointer sets the flag in shared memory that makes commits wait at
 * all. Each WAL sender releases commits by the rule that it has read. A stricter rule is therefore
 * in force after these steps:
 *
 * <ol>
 *   <li>A new backend shows the rule.
 *   <li>The commit library shows that the flag is set, or else a CHECKPOINT has completed.
 *   <li>Every streaming WAL sender that could release a commit has sent WAL that was written after
 *       the first two steps. It then applies the new rule, because it reloads its settings before
 *       it looks at its standby's replies. The insert LSN in the job's result is read after this
 *       step.
 * </ol>
 *
 * <p>A weaker rule needs no proof, and must take effect quickly, because commits are waiting. If it
 * still requires a standby, the standby's next reply releases them, so a WAL message is written to
 * trigger a reply. If it requires none, {@link CommitRelease} releases them (S8).
 *
 * <p>{@code sync_state} in pg_stat_replication does not prove that a rule is in force; see
 * docs/internals/postgres.md.
 */
public final class SyncControl {

  private static final Duration STEP = Duration.ofMillis(2);
  private static final Duration BUSY_STEP = Duration.ofMillis(20);
  private static final Duration SELF_LIMIT = Duration.ofMillis(500);

  /**
   * Effectively no limit. A new attempt after a timeout would only start another checkpoint, and a
   * new rule cancels the job anyway.
   */
  private static final Duration CHECKPOINT_LIMIT = Duration.ofDays(1);

  private static final Duration SENDER_PATIENCE = Duration.ofSeconds(1);
  private static final Duration SENDER_LIMIT = Duration.ofSeconds(5);

  /** Writes WAL that is flushed and replicated, so that all standbys reply. */
  private static final String TOUCH = "SELECT pg_logical_emit_message(true, 'regent', '')";

  /**
   * Tests the shared flag that makes commits wait. The commit library exposes the flag, so the test
   * is never true without that library, or with an older version of it.
   */
  private static final String FLAG_IS_SET =
      "SELECT current_setting('regent.commits_wait', true) = 'on'";

  private static final String CHECKPOINTER_WAITS =
      "SELECT count(*) = 1 FROM pg_stat_get_activity(NULL) WHERE backend_type = 'checkpointer'"
          + " AND wait_event_type IN ('Activity', 'Timeout', 'IO')";

  /**
   * Tests whether the flag is unset and the checkpointer is still working. A working checkpointer
   * may yet set the flag, because it reads its settings before it next sleeps. The test is always
   * false in PostgreSQL 13, where a sleeping checkpointer does not always show a wait event, and so
   * cannot be told from a working one.
   */
  private static final String CHECKPOINTER_IS_BUSY =
      "SELECT current_setting('regent.commits_wait', true) = 'off'"
          + " AND current_setting('server_version_num')::int >= 140000"
          + " AND NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL)"
          + " WHERE backend_type = 'checkpointer' AND wait_event_type IN ('Activity', 'Timeout'))";

  private final ServerContext server;
  private final CommitRelease release;
  private boolean flagIsSet;
  private Optional<SyncRule> proven = Optional.empty();

  public SyncControl(ServerContext server) {
    this.server = server;
    this.release = new CommitRelease(server);
  }

  /**
   * Returns the periodic check that releases commits which still wait although no standby is
   * required.
   */
  public CommitRelease release() {
    return release;
  }

  /**
   * Records that the server is about to start, so that all its processes will have this value of
   * {@code synchronous_standby_names}.
   */
  synchronized void startedUnder(String names) {
    release.stop();
    flagIsSet = !names.isEmpty();
    proven = Optional.empty();
  }

  /**
   * Records that a promotion begins. In a synchronous mode, a standby starts with the blocking
   * rule, under which every commit waits (S4). If the flag is known to be set, that rule is
   * therefore in force without further proof.
   */
  public synchronized void promotingUnder(SyncRule initial) {
    flagIsSet &= initial.required() > 0;
    proven = flagIsSet && initial.isBlocking() ? Optional.of(initial) : Optional.empty();
  }

  /**
   * Puts the job's rule in force.
   *
   * @param open the step that admits clients and reloads the configuration. It runs only if the job
   *     also opens the server.
   */
  public synchronized JobResult apply(Job.ApplySync job, JobRunner.Step open)
      throws JobFailed, IOException {
    server.requireWritable();
    SyncRule rule = job.rule();
    boolean lessAsked =
        rule.required() == 0 || (flagIsSet && proven.filter(old -> implies(old, rule)).isPresent());
    proven = Optional.empty();
    // If the new rule requires no standby, the checkpointer will clear the flag. Record that first,
    // because the job may fail or be canceled after the flag has been cleared.
    flagIsSet &= rule.required() > 0;
    if (rule.required() > 0 && !flagIsSet) {
      release.stopAndAwaitEnd();
    }
    ConfigFiles config = server.config();
    config.writeDynamic(config.dynamic().withSync(ConfigFiles.standbyNames(rule)));
    if (lessAsked) {
      JobRunner.Step reload = job.opens() ? open : server::reload;
      reload.run();
      relax(rule);
    } else {
      tighten(rule);
      if (job.opens()) {
        open.run();
      }
    }
    flagIsSet = rule.required() > 0;
    proven = Optional.of(rule);
    return new JobResult.SyncInForce(
        job.revision(), rule, server.lsn("pg_current_wal_insert_lsn()"));
  }

  /** Returns whether every commit acknowledged under {@code old} also satisfies {@code rule}. */
  static boolean implies(SyncRule old, SyncRule rule) {
    long dropped = old.standbys().stream().filter(node -> !rule.standbys().contains(node)).count();
    return old.isBlocking() || rule.required() + dropped <= old.required();
  }

  private void relax(SyncRule rule) throws JobFailed, IOException {
    if (!server.waits().until(() -> isSet(server.sql(), rule), STEP, SELF_LIMIT)) {
      removeOverride(rule);
    }
    server.config().markLoaded();
    if (rule.required() > 0) {
      server.sql().run(TOUCH);
    } else {
      release.begin();
    }
  }

  private void tighten(SyncRule rule) throws JobFailed, IOException {
    server.reloadProven();
    try (SqlSession fresh = server.sessions().fresh()) {
      if (!isSet(fresh, rule)) {
        removeOverride(rule);
      }
    }
    if (flagIsSet || (becomesSet() && staysSet())) {
      server.sql().run(TOUCH);
    } else {
      server.sql().runWithin(CHECKPOINT_LIMIT, "CHECKPOINT");
    }
    awaitWalSenders(server.lsn("pg_current_wal_insert_lsn()"));
  }

  /**
   * Waits for the checkpointer to set the flag after the reload, and returns whether the commit
   * library shows it as set. Waiting is better than a CHECKPOINT, which would make a busy
   * checkpointer no faster, and would write every dirty buffer at the clients' expense.
   */
  private boolean becomesSet() throws JobFailed, IOException {
    SqlSession session = server.sql();
    return !session.value("SELECT current_setting('regent.commits_wait', true)").isEmpty()
        && server
            .waits()
            .until(() -> !session.isTrue(CHECKPOINTER_IS_BUSY), BUSY_STEP, CHECKPOINT_LIMIT)
        && server.waits().until(() -> session.isTrue(FLAG_IS_SET), STEP, SELF_LIMIT);
  }

  /**
   * Returns whether the flag will stay set.
   *
   * <p>The configuration file already names a standby, so only a checkpointer that has read an
   * empty value and not yet applied it could clear the flag. A checkpointer that is waiting for
   * work or for the disk is not in that state. The flag must be read after that observation.
   */
  private boolean staysSet() throws JobFailed, IOException {
    SqlSession session = server.sql();
    return server.waits().until(() -> session.isTrue(CHECKPOINTER_WAITS), STEP, SELF_LIMIT)
        && session.isTrue(FLAG_IS_SET);
  }

  private static boolean isSet(SqlSession session, SyncRule rule) throws JobFailed {
    return session
        .value("SELECT current_setting('synchronous_standby_names')")
        .equals(ConfigFiles.standbyNames(rule));
  }

  /** Resets a value set with ALTER SYSTEM, which wins because postgresql.auto.conf is read last. */
  private void removeOverride(SyncRule rule) throws JobFailed, IOException {
    server.sql().run("ALTER SYSTEM RESET synchronous_standby_names");
    server.reloadProven();
    try (SqlSession fresh = server.sessions().fresh()) {
      if (!isSet(fresh, rule)) {
        throw JobFailed.stop(
            ProblemCode.SETTING_OVERRIDDEN,
            "synchronous_standby_names is overridden, see pg_settings.sourcefile; expected "
                + ConfigFiles.standbyNames(rule));
      }
    }
  }

  private void awaitWalSenders(Lsn written) throws JobFailed, IOException {
    long start = server.waits().now();
    if (!server.waits().until(() -> allSent(written, start), STEP, SENDER_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.WALSENDERS_STUCK, "a WAL sender has not sent the WAL up to " + written);
    }
  }

  /**
   * Returns whether all streaming WAL senders have sent up to this position. A stuck sender is
   * terminated after a while, since its standby acknowledges nothing anyway. A logical consumer may
   * be far behind, and does not matter unless the rule that its sender has read names it.
   */
  private boolean allSent(Lsn written, long start) throws JobFailed {
    Sql behind =
        Sql.of(
            "FROM pg_stat_replication WHERE state = 'streaming' AND sent_lsn < ?"
                + " AND (sync_priority > 0 OR NOT EXISTS (SELECT FROM pg_replication_slots"
                + " WHERE active_pid = pid AND slot_type = 'logical'))",
            written);
    if (server.waits().passed(start, SENDER_PATIENCE)) {
      server.sql().run("SELECT pg_terminate_backend(pid) ?", behind);
    }
    return server.sql().isTrue("SELECT count(*) = 0 ?", behind);
  }
}
