package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.archive.ArchiverPause;
import dev.regent.agent.engine.postgres.archive.SegmentPadding;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.SwitchoverSlots;
import dev.regent.agent.engine.postgres.sql.NodeSenders;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.ShutdownCheckpoint;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.guard.Guard;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shuts the primary down cleanly for a switchover (R3).
 *
 * <p>The result is the end of the shutdown checkpoint record. The stopped server's pg_control gives
 * the record's start, and the record gives its own length. It is the old primary's last record, so
 * a target that has flushed up to that end has all of the old primary's WAL.
 *
 * <p><b>Failure modes.</b> The job's problem code tells what state the server is in. After {@code
 * target-unfit}, {@code archiver-behind}, {@code target-lags}, {@code target-silent} and {@code
 * transaction-open}, the primary keeps serving. After {@code stop-bound}, the server is still
 * stopping, and is closed to clients. After {@code stopped-immediately}, it was killed at the time
 * limit, and the target may lack an unknown amount of WAL. After {@code not-streaming}, the server
 * has stopped, but a target at the other site may lack its last WAL.
 */
public record Switchover(ServerContext server, PgBouncers pgbouncers, Drain drain) {
  private static final Logger LOG = LoggerFactory.getLogger(Switchover.class);
  private static final Duration CHECKPOINT_LIMIT = Duration.ofMinutes(5);
  private static final Duration QUICK_CHECKPOINT = Duration.ofMillis(200);
  private static final int CHECKPOINTS_MAX = 3;
  private static final long LAG_MAX_BYTES = 16L * 1024 * 1024;
  private static final Duration STEP = Duration.ofMillis(5);
  private static final Duration ANSWER = Duration.ofSeconds(1);
  private static final Duration RECEIPT_STEP = Duration.ofMillis(250);
  private static final Duration RECEIPT_LIMIT = Duration.ofSeconds(2);

  /**
   * Extra steps around the stop, for a logical subscriber that takes over in an online upgrade. An
   * ordinary switchover has none.
   */
  public interface Drain {
    /** Does nothing. */
    Drain NONE = new Drain() {};

    /** Runs once the server admits no more clients. If it fails, the primary keeps serving. */
    default void afterClose() throws JobFailed, IOException {}

    /**
     * Runs once the server has shut down. If it fails, the job does not report a successful stop.
     */
    default void afterStop(ControlFile control) throws JobFailed {}
  }

  public JobResult run(Job.StopForSwitchover job) throws JobFailed, IOException {
    Optional<WalFiles> wal = Optional.empty();
    if (!server.processes().left().isEmpty()) {
      wal = prepareUnlessStopping(job);
      if (!FastShutdown.stop(server, job.bound())) {
        throw boundReached(job);
      }
    }
    Optional<ShutdownCheckpoint> last =
        ShutdownCheckpoint.read(server.files(), server.layout().data());
    Lsn end =
        wal.isPresent() && last.isPresent() && !job.drainsCopy()
            ? wal.get().endOfRecord(server.files(), last.get().timeline(), last.get().start())
            : endByProgram();
    if (job.toOtherSite()) {
      requireReceived(target(job).orElseThrow(), end);
    }
    return new JobResult.Stopped(end);
  }

  private Lsn endByProgram() throws JobFailed, IOException {
    ControlFile control = ControlFile.read(server);
    if (!control.state().equals(ControlFile.SHUT_DOWN)) {
      throw JobFailed.stop(
          ProblemCode.NOT_SHUT_DOWN,
          "PostgreSQL did not shut down cleanly; its state is " + control.state());
    }
    drain.afterStop(control);
    return new WalFiles(server.layout().wal(), control.segmentBytes())
        .endOfRecord(server.files(), control.timeline(), control.checkpoint());
  }

  private Optional<Peer> target(Job.StopForSwitchover job) {
    return server.peers().now().stream()
        .filter(peer -> peer.node().equals(job.target()))
        .findFirst();
  }

  /**
   * Fails unless a target at the other site has received the WAL up to {@code end}. The target is
   * queried directly, because it does not report to this site's leader. A clean shutdown is no
   * proof, because it also succeeds if the WAL sender has lost its connection. If this site gave up
   * the primary role and the target lacked that WAL, neither site could serve (X2).
   */
  private void requireReceived(Peer target, Lsn end) throws JobFailed, IOException {
    if (!server.waits().until(() -> hasReceived(target, end), RECEIPT_STEP, RECEIPT_LIMIT)) {
      throw JobFailed.stop(
          ProblemCode.NOT_STREAMING,
          "%s did not confirm the last WAL at %s, so this site stays active;"
                  .formatted(target.node(), end)
              + " check the link between the sites, and switch over again");
    }
  }

  private boolean hasReceived(Peer target, Lsn end) {
    try (SqlSession session = server.sessions().on(target.endpoint())) {
      return session.isTrue(
          "SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) >= ?",
          end.toString());
    } catch (JobFailed unknown) {
      LOG.warn("Could not read the WAL position of {}: {}", target.node(), unknown.getMessage());
      return false;
    }
  }

  /**
   * Prepares the shutdown and returns the WAL files, or nothing if an earlier attempt has already
   * begun the shutdown.
   */
  private Optional<WalFiles> prepareUnlessStopping(Job.StopForSwitchover job)
      throws JobFailed, IOException {
    ArchiverPause archiver = new ArchiverPause(server);
    try {
      server.requireWritable();
      long segmentBytes = FlushPosition.segmentBytes(server.sql());
      Optional<Peer> target = target(job);
      if (target.isPresent()) {
        new TargetCheck(server, target.get()).run(isShuttingDown());
      }
      doShutdownWorkEarly(job, target, archiver);
      for (NodeId standby : receivers(job)) {
        requireTargetNear(new Job.StopForSwitchover(standby, job.bound(), job.immediateOnBound()));
      }
      try (SwitchoverSlots slots = new SwitchoverSlots(server, target)) {
        pausePoolers(job);
        turnAway(job.drainsCopy() || slots.isWanted());
        new OtherWalSenders(server.sql(), receivers(job)).end();
        slots.send();
      }
      return Optional.of(new WalFiles(server.layout().wal(), segmentBytes));
    } catch (JobFailed | IOException failed) {
      if (failed instanceof JobFailed.Sql sql
          && sql.state().equals(JobFailed.Sql.CANNOT_CONNECT_NOW)) {
        return Optional.empty();
      }
      archiver.resume();
      throw failed;
    }
  }

  /** Writes and archives as much as possible while the primary still serves. */
  private void doShutdownWorkEarly(
      Job.StopForSwitchover job, Optional<Peer> target, ArchiverPause archiver)
      throws JobFailed, IOException {
    boolean isLittleDirty = checkpointWhileMuchIsDirty();
    // Pause a slow archiver only for a target at this site. A target at the other site would not
    // write the remaining segments to this site's archive.
    if (archiver.drain(job) && target.isPresent() && !job.toOtherSite()) {
      checkpointWhileMuchIsDirty();
      archiver.pause(job);
    }
    SegmentPadding padding = new SegmentPadding(server);
    if (!isForUpgrade(job) && padding.fill()) {
      // A checkpoint near the end of a segment also creates the next one.
      server.sql().runWithin(CHECKPOINT_LIMIT, "CHECKPOINT");
      // Request a restartpoint on the target only if few pages are dirty. A long restartpoint would
      // still be writing during the promotion.
      if (isLittleDirty && target.isPresent()) {
        padding.prepare(target.get());
      }
    }
  }

  private boolean isForUpgrade(Job.StopForSwitchover job) {
    return job.target().equals(server.settings().node());
  }

  /**
   * Returns the standbys that must receive the last WAL: the target or, before an upgrade, all
   * directly connected standbys. Cascading standbys get the WAL through those.
   */
  private List<NodeId> receivers(Job.StopForSwitchover job) throws JobFailed {
    if (!isForUpgrade(job)) {
      return List.of(job.target());
    }
    List<List<String>> connected =
        server
            .sql()
            .rows("SELECT application_name FROM pg_stat_replication WHERE ?", NodeSenders.IS_NODE);
    return server.peers().now().stream()
        .map(Peer::node)
        .filter(node -> connected.contains(List.of(node.name())))
        .toList();
  }

  private boolean isShuttingDown() {
    return server.warnings().now().stream().anyMatch(one -> one.is(WarningCode.STOPPING));
  }

  /**
   * Pauses the poolers, and fails if a transaction stays open. The transaction is ended instead if
   * the switchover is immediate, or if this node is shutting down and would end it in any case.
   */
  private void pausePoolers(Job.StopForSwitchover job) throws JobFailed {
    Optional<String> blocker = pgbouncers.pause();
    if (blocker.isEmpty()) {
      return;
    }
    if (job.immediateOnBound() || isShuttingDown()) {
      LOG.warn("The switchover ends {}", blocker.get());
      return;
    }
    pgbouncers.cancelPause();
    throw JobFailed.retry(
        ProblemCode.TRANSACTION_OPEN,
        "%s did not finish within %s; try again later"
                .formatted(blocker.get(), DurationFormat.of(PgBouncers.PAUSE_LIMIT))
            + (isForUpgrade(job) ? "" : ", or use --immediate to end it"));
  }

  /**
   * Stops admitting new clients. Unless {@code endsClients} is set, open sessions continue until
   * the shutdown ends them.
   */
  private void turnAway(boolean endsClients) throws JobFailed, IOException {
    try {
      if (endsClients) {
        server.close();
      } else {
        // No reload is needed. Probes read from pg_hba.conf whether the server is closed, and the
        // shutdown itself refuses new clients.
        server.config().writeHba(false);
      }
      drain.afterClose();
    } catch (JobFailed | IOException stillOpen) {
      pgbouncers.cancelPause();
      throw stillOpen;
    }
  }

  /**
   * Repeats CHECKPOINT a few times until one is quick, which leaves little for the shutdown
   * checkpoint to write. Returns whether the first one was already quick.
   */
  private boolean checkpointWhileMuchIsDirty() throws JobFailed {
    for (int count = 0; count < CHECKPOINTS_MAX; count++) {
      long start = server.waits().now();
      server.sql().runWithin(CHECKPOINT_LIMIT, "CHECKPOINT");
      if (!server.waits().passed(start, QUICK_CHECKPOINT)) {
        return count == 0;
      }
    }
    return false;
  }

  /**
   * Waits for the target to catch up while the primary still serves, because no server accepts
   * writes between the stop and the end of the target's replay.
   *
   * <p>The target must then acknowledge the WAL of the preceding checkpoint, which a healthy target
   * does within a round trip. That test detects a frozen target, which keeps its connection and
   * would delay the shutdown.
   */
  private void requireTargetNear(Job.StopForSwitchover job) throws JobFailed, IOException {
    if (!server.waits().until(() -> isNear(job), STEP, job.bound())) {
      throw JobFailed.retry(
          ProblemCode.TARGET_LAGS,
          "%s has had more than %d MB of WAL to receive or to replay for %d s, and has %s now;"
                  .formatted(job.target(), LAG_MAX_BYTES >> 20, job.bound().toSeconds(), lag(job))
              + " switch over when status shows less");
    }
    String written = server.sql().value("SELECT pg_current_wal_flush_lsn()");
    Waits.Condition confirmed =
        () ->
            server
                .sql()
                .isTrue(
                    "SELECT count(*) > 0 FROM pg_stat_replication"
                        + " WHERE application_name = ? AND flush_lsn >= ? AND ?",
                    job.target(),
                    written,
                    NodeSenders.IS_NODE);
    if (!server.waits().until(confirmed, STEP, ANSWER)) {
      throw JobFailed.retry(
          ProblemCode.TARGET_SILENT,
          "%s did not confirm position %s within %s"
              .formatted(job.target(), written, DurationFormat.of(ANSWER)));
    }
  }

  /**
   * Returns whether the target has little WAL left to receive, and either little to replay or a
   * short replay lag.
   */
  private boolean isNear(Job.StopForSwitchover job) throws JobFailed {
    return server
        .sql()
        .isTrue(
            "SELECT count(*) > 0 FROM pg_stat_replication WHERE application_name = ?"
                + " AND state = 'streaming' AND pg_current_wal_flush_lsn() - flush_lsn < ?"
                + " AND (pg_current_wal_flush_lsn() - replay_lsn < ? OR replay_lag < ?) AND ?",
            job.target(),
            LAG_MAX_BYTES,
            LAG_MAX_BYTES,
            job.bound().toMillis() + " ms",
            NodeSenders.IS_NODE);
  }

  private String lag(Job.StopForSwitchover job) throws JobFailed {
    return server
        .sql()
        .value(
            "SELECT coalesce(pg_size_pretty(max(pg_current_wal_flush_lsn() - replay_lsn)),"
                + " 'unknown') FROM pg_stat_replication WHERE application_name = ? AND ?",
            job.target(),
            NodeSenders.IS_NODE);
  }

  private JobFailed boundReached(Job.StopForSwitchover job) {
    if (!job.immediateOnBound()) {
      return JobFailed.retry(
          ProblemCode.STOP_BOUND,
          "PostgreSQL did not stop within " + DurationFormat.of(job.bound()));
    }
    return switch (server.guard().kill(true)) {
      case Guard.Answer.Done() ->
          JobFailed.stop(
              ProblemCode.STOPPED_IMMEDIATELY,
              "killed because it did not stop within " + DurationFormat.of(job.bound()));
      case Guard.Answer.Refused(String reason) ->
          JobFailed.retry(ProblemCode.GUARD_REFUSED, reason);
    };
  }
}
