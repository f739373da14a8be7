package dev.regent.agent.postgres.primary;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.job.Waits;
import dev.regent.agent.postgres.recovery.Replay;
import dev.regent.agent.postgres.recovery.SyncControl;
import dev.regent.agent.postgres.server.ConfigFiles;
import dev.regent.agent.postgres.server.DataDirectory;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.time.Duration;

/**
 * Promotes through the guard, onto exactly the timeline that the ledger reserved (S5).
 *
 * <p>Steps: 1 closed, under the initial rule, following nothing: written, one reload; 2 replay
 * resumed and clients ended until every whole record that was received is replayed (a reader held
 * replay up for 29.9 s, measured), as long as that gets on; 3 timelines below the reserved one are
 * taken by empty history files; 4 the guard promotes; 5 standby.signal is put back at once (H1).
 *
 * <p>The end-of-recovery LSN in the result is where the new timeline's history says that it leaves
 * its parent: everything that recovery made visible lies before it (R6), so a standby whose flush
 * LSN is at least that has it all. It is in a file, so a daemon that restarts in the middle answers
 * the same.
 */
public record PromotionJob(ServerContext server, DataDirectory directory, SyncControl sync) {
  private static final Waits.Pace PROMOTING =
      new Waits.Pace(Duration.ofMillis(5), Duration.ofSeconds(30));

  public JobResult run(Job.Promote job) throws JobFailed, IOException {
    if (server.isInRecovery()) {
      prepare(job);
      new Replay(server).finish();
      ReservedTimelines reserved = new ReservedTimelines(server);
      reserved.reserve(FlushPosition.identify(server.sql()).timeline(), job.timeline());
      try {
        promote(job);
      } catch (JobFailed aborted) {
        reserved.release();
        throw aborted;
      }
      reserved.keep();
    }
    directory.putStandbySignal(server.layout().data());
    if (!server.config().isOpen()) {
      server.endClients();
    }
    return promoted(job);
  }

  private void prepare(Job.Promote job) throws JobFailed, IOException {
    ConfigFiles config = server.config();
    ConfigFiles.Dynamic wanted =
        config.dynamic().followingNothing().withSync(ConfigFiles.standbyNames(job.initial()));
    config.writeDynamic(wanted);
    config.writeHba(false);
    sync.promotingUnder(job.initial());
    if (config.needsReload()) {
      server.reloadSeen();
    }
  }

  private void promote(Job.Promote job) throws JobFailed, IOException {
    if (server.guard().promote(job.token()) instanceof Guard.Answer.Refused(String reason)) {
      throw JobFailed.retry(ProblemCode.GUARD_REFUSED, "the guard refused to promote: " + reason);
    }
    // An archive may have more to replay.
    Replay replay = new Replay(server);
    if (!server.waits().whileAdvancing(() -> !server.isInRecovery(), replay::done, PROMOTING)) {
      throw JobFailed.retry(
          ProblemCode.PROMOTE_TIMEOUT,
          "the promotion has made no progress for %s; see %s"
              .formatted(DurationFormat.of(PROMOTING.patience()), server.settings().logFile()));
    }
  }

  private JobResult promoted(Job.Promote job) throws JobFailed, IOException {
    TimelineId timeline = FlushPosition.identify(server.sql()).timeline();
    if (!timeline.equals(job.timeline())) {
      throw JobFailed.stop(
          ProblemCode.WRONG_TIMELINE,
          "promoted onto timeline " + timeline + ", not " + job.timeline());
    }
    Lsn begin =
        new FlushPosition(server.layout())
            .history(timeline)
            .begin()
            .orElseThrow(() ->
                JobFailed.stop(
                    ProblemCode.NO_HISTORY, "there is no history file for timeline " + timeline));
    return new JobResult.Promoted(job.token(), timeline, begin);
  }
}
