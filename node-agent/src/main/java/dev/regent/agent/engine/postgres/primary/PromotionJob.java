package dev.regent.agent.engine.postgres.primary;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.recovery.Replay;
import dev.regent.agent.engine.postgres.recovery.SyncControl;
import dev.regent.agent.engine.postgres.recovery.UnloggedTables;
import dev.regent.agent.engine.postgres.server.ConfigFiles;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ManualPromotion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.SlotTakeover;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.TimelineList;
import dev.regent.agent.engine.postgres.witness.UnfinishedFetch;
import dev.regent.agent.guard.Guard;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import dev.regent.protocol.wal.WalHistory;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * Promotes through the guard, onto exactly the timeline that the ledger reserved (S5).
 *
 * <ol>
 *   <li>One reload closes the server to clients and sets the {@code synchronous_standby_names} with
 *       which it leaves recovery.
 *   <li>Clients are disconnected, and every complete record that was received is replayed.
 *   <li>An empty history file is created for each unused timeline number below the reserved one, so
 *       that PostgreSQL skips those numbers.
 *   <li>The guard promotes the server. The promotion deletes standby.signal, which is put back at
 *       once so that any later start begins in recovery (H1).
 *   <li>The users' replication slots are recreated, before any client or standby looks for them.
 * </ol>
 *
 * <p>The end-of-recovery LSN in the result is the point at which the new timeline branches from its
 * parent. Everything that recovery made visible lies before it (R6), so a standby that has flushed
 * up to that LSN has all of it. The LSN is read from the history file, so a daemon that restarts
 * during the job returns the same result.
 */
public record PromotionJob(ServerContext server, DataDirectory directory, SyncControl sync) {
  private static final Waits.Pace PROMOTING =
      new Waits.Pace(Duration.ofMillis(3), Duration.ofSeconds(30));

  public JobResult run(Job.Promote job) throws JobFailed, IOException {
    UnloggedTables unlogged = new UnloggedTables(server);
    if (server.isInRecovery()) {
      UnfinishedFetch.cleanUp(server);
      prepare(job);
      SlotTakeover.forPromotion(server).disconnectConsumers();
      new Replay(server).finish();
      ReservedTimelines reserved = new ReservedTimelines(server);
      TimelineId current =
          server.isStarting()
              ? server.end().timeline()
              : FlushPosition.identify(server.sql()).timeline();
      if (job.lossAccepted()) {
        TimelineList.LOSS_ACCEPTED.add(server.layout(), Set.of(job.timeline()));
      } else if (job.ownTimeline().equals(Optional.of(current))) {
        TimelineList.CONTINUED.add(server.layout(), Set.of(job.timeline()));
      }
      unlogged.beginPromotion();
      reserved.reserve(current, job.timeline());
      try {
        promote(job);
      } catch (JobFailed aborted) {
        reserved.release();
        throw aborted;
      }
      reserved.keep();
    }
    directory.restoreStandbySignal();
    unlogged.discard();
    if (!server.config().isOpen()) {
      server.endClients();
    }
    JobResult.Promoted promoted = promoted(job);
    SlotTakeover.forPromotion(server).run(server.sql(), promoted.endOfRecovery());
    return promoted;
  }

  private void prepare(Job.Promote job) throws JobFailed, IOException {
    ConfigFiles config = server.config();
    ConfigFiles.Dynamic wanted =
        config.dynamic().followingNothing().withSync(ConfigFiles.standbyNames(job.initial()));
    config.writeDynamic(wanted);
    new ArchiveGate(server).close();
    config.writeHba(false);
    sync.promotingUnder(job.initial());
    if (config.needsReload()) {
      server.reloadSeen();
    }
  }

  private void promote(Job.Promote job) throws JobFailed, IOException {
    ManualPromotion manual = new ManualPromotion(server.layout());
    manual.announceOwn(job.timeline());
    if (server.guard().promote(job.token()) instanceof Guard.Answer.Refused(String reason)) {
      manual.endOwn();
      throw JobFailed.retry(ProblemCode.GUARD_REFUSED, "the guard refused to promote: " + reason);
    }
    // Local WAL may be left to replay, so wait for as long as there is progress.
    Replay replay = new Replay(server);
    if (!server.waits().whileAdvancing(() -> !server.isInRecovery(), replay::done, PROMOTING)) {
      throw JobFailed.retry(
          ProblemCode.PROMOTE_TIMEOUT,
          "the promotion has made no progress for %s; see %s"
              .formatted(DurationFormat.of(PROMOTING.patience()), server.settings().logFile()));
    }
  }

  private JobResult.Promoted promoted(Job.Promote job) throws JobFailed, IOException {
    TimelineId timeline = FlushPosition.identify(server.sql()).timeline();
    if (!timeline.equals(job.timeline())) {
      throw JobFailed.stop(
          ProblemCode.WRONG_TIMELINE,
          "promoted onto timeline " + timeline + ", not " + job.timeline());
    }
    TimelineHistory history = new FlushPosition(server.layout()).history(timeline);
    Lsn begin =
        history
            .begin()
            .orElseThrow(() ->
                JobFailed.stop(
                    ProblemCode.NO_HISTORY, "there is no history file for timeline " + timeline));
    return new JobResult.Promoted(
        job.token(),
        timeline,
        begin,
        Optional.of(
            new WalHistory(history.lineage(), new ManualPromotion(server.layout()).from())));
  }
}
