package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.sql.Sql;
import dev.regent.agent.guard.ServerKind;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * Promotes a server, sets the standbys for which its commits wait, and stops it for a switchover.
 */
record GaussPrimary(GaussServer server, GaussConfig config, GaussRecovery recovery) {
  private static final Duration PROMOTION_LIMIT = Duration.ofSeconds(20);
  private static final Duration CHECKPOINT_LIMIT = Duration.ofMinutes(5);
  private static final Duration SENDER_LIMIT = Duration.ofSeconds(10);

  /** The value of DB_SHUTDOWNED in pg_control.h. */
  private static final int SHUT_DOWN = 1;

  private static final int CHECKPOINT_OFFSET = 32;

  /**
   * Promotes the server in the three steps of {@code gs_ctl failover -T} (do_failover in
   * openGauss's source): it writes the new term to a file, creates the promote file and sends a
   * signal. This term is a number that openGauss puts into its WAL records, and Regent uses it as
   * the timeline.
   *
   * <p>The guard performs the last two steps, and only while the lease is valid (H3). gs_ctl is not
   * used, because it would keep repeating them for a minute, even after the lease has expired.
   */
  JobResult promote(Job.Promote job) throws JobFailed, IOException {
    if (look().inRecovery()) {
      config.admit(false);
      recovery.exhaust();
      ByteBuffer term = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
      server
          .files()
          .write(
              server.data().resolve(GaussRecovery.TERM_FILE),
              term.putInt(job.timeline().number()).array());
      GaussRecovery.require(recovery.guard().promote(job.token()), "promote");
    }
    // The session may not survive the role change.
    Waits.Condition promoted =
        () -> GaussStatus.askIfUp(config.sql()).filter(GaussStatus::isPrimary).isPresent();
    boolean inTime = server.waits().until(promoted, GaussServer.STEP, PROMOTION_LIMIT);
    server.keepInRecovery(server.data());
    if (!inTime) {
      throw JobFailed.retry(
          ProblemCode.NOT_PROMOTED,
          "openGauss is still not writable %d s after its promotion; gs_ctl query reports %s"
              .formatted(PROMOTION_LIMIT.toSeconds(), server.query()));
    }
    WalPosition end = look().replayed();
    if (!end.timeline().equals(job.timeline())) {
      throw JobFailed.stop(
          ProblemCode.WRONG_TIMELINE,
          "promoted with term " + end.timeline() + ", not " + job.timeline());
    }
    config.apply(_ -> true, job.initial());
    return new JobResult.Promoted(job.token(), job.timeline(), end.lsn());
  }

  /**
   * Sets {@code synchronous_standby_names} from the job's rule, and proves that the setting is in
   * force (S1). As in PostgreSQL, the checkpointer sets the shared flag that makes commits wait. A
   * checkpoint is therefore run after the reload, to prove that the checkpointer has read the
   * setting. A WAL sender has read the setting once it has sent WAL that was written after the
   * reload.
   */
  JobResult apply(Job.ApplySync job) throws JobFailed, IOException {
    requirePrimary();
    server.keepInRecovery(server.data());
    config.apply(_ -> true, job.rule());
    if (job.rule().required() > 0) {
      checkpoint();
      Lsn written = GaussStatus.written(config.sql());
      if (!server.waits().until(() -> haveAllSent(written), GaussServer.STEP, SENDER_LIMIT)) {
        throw JobFailed.retry(
            ProblemCode.WALSENDERS_STUCK, "a WAL sender has not sent the WAL up to " + written);
      }
    }
    return new JobResult.SyncInForce(job.revision(), job.rule(), GaussStatus.written(config.sql()));
  }

  private boolean haveAllSent(Lsn written) throws JobFailed, IOException {
    return config
        .sql()
        .select("sender_sent_location FROM pg_stat_replication WHERE state = 'Streaming'")
        .stream()
        .allMatch(row -> Lsn.parse(row.getFirst()).isAtLeast(written));
  }

  void checkpoint() throws JobFailed, IOException {
    config.sql().run(Sql.of("CHECKPOINT"), CHECKPOINT_LIMIT);
  }

  /**
   * Stops the primary for a switchover. {@code gs_ctl switchover} is not used, because it promotes
   * the target before the ledger has agreed (R3).
   */
  JobResult stop(Job.StopForSwitchover job) throws JobFailed, IOException {
    if (server.runs()) {
      requirePrimary();
      checkpoint();
      awaitTarget(job);
    }
    if (!server.stop(job.bound())) {
      if (!job.immediateOnBound()) {
        throw JobFailed.retry(
            ProblemCode.STOP_BOUND,
            "openGauss did not stop within " + DurationFormat.of(job.bound()));
      }
      recovery.kill();
      throw JobFailed.stop(
          ProblemCode.STOPPED_IMMEDIATELY,
          "killed because it did not stop within " + DurationFormat.of(job.bound()));
    }
    ByteBuffer control =
        ByteBuffer.wrap(server.files().readBytes(server.data().resolve("global/pg_control")))
            .order(ByteOrder.nativeOrder());
    int state = control.getInt(ServerKind.OPENGAUSS.stateOffset());
    if (state != SHUT_DOWN) {
      throw JobFailed.stop(
          ProblemCode.NOT_SHUT_DOWN, "openGauss did not shut down cleanly; its state is " + state);
    }
    // Report one byte past the start of the shutdown checkpoint record instead of its end. A
    // standby's position is always the end of a record, so a standby that has reached this LSN has
    // the whole record.
    return new JobResult.Stopped(new Lsn(control.getLong(CHECKPOINT_OFFSET) + 1));
  }

  private void awaitTarget(Job.StopForSwitchover job) throws JobFailed, IOException {
    Lsn written = GaussStatus.written(config.sql());
    Waits.Condition near =
        () ->
            GaussStatus.senders(config.sql(), config.links()).stream()
                .anyMatch(sender ->
                    sender.node().equals(job.target()) && sender.replayed().isAtLeast(written));
    if (!server.waits().until(near, GaussServer.STEP, SENDER_LIMIT)) {
      throw JobFailed.retry(
          ProblemCode.TARGET_LAGS,
          "%s did not replay up to %s within %s"
              .formatted(job.target(), written, DurationFormat.of(SENDER_LIMIT)));
    }
  }

  private void requirePrimary() throws JobFailed, IOException {
    GaussStatus look = look();
    if (!look.isPrimary()) {
      throw JobFailed.retry(
          ProblemCode.NOT_PRIMARY,
          "%s is not a writable primary; its role is %s"
              .formatted(server.settings().node(), look.role()));
    }
  }

  private GaussStatus look() throws JobFailed, IOException {
    return GaussStatus.ask(config.sql());
  }
}
