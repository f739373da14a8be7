package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import java.util.Optional;

/** The clean shutdown of the primary in a switchover (R3). */
final class SwitchoverJob {
  private final Sim sim;
  private final Postgres postgres;
  private final EngineModel engine;

  SwitchoverJob(Sim sim, Postgres postgres, EngineModel engine) {
    this.sim = sim;
    this.postgres = postgres;
    this.engine = engine;
  }

  void run(Job.StopForSwitchover job, JobRun run) {
    if (postgres.isAnythingLeft()) {
      stop(job, run);
    } else if (job.drainsCopy()) {
      run.fail(ProblemCode.UPGRADE_FAILED, "it stopped before the copies had everything", false);
    } else {
      run.after(sim.delay(1, 5), () -> read(job, run));
    }
  }

  /** Reads from the control file how a server that has already stopped was shut down. */
  private void read(Job.StopForSwitchover job, JobRun run) {
    postgres
        .directory()
        .flatMap(directory -> directory.shutDownAt)
        .ifPresentOrElse(
            end -> report(job, run, end),
            () ->
                run.fail(
                    ProblemCode.NOT_SHUT_DOWN, "it ended before its shutdown checkpoint", false));
  }

  private void stop(Job.StopForSwitchover job, JobRun run) {
    run.after(
        sim.delay(10, 150),
        () ->
            engine.withPrimary(
                run,
                (server, step) -> {
                  if (server.replication().sender(job.target()).isEmpty()
                      && !job.target().equals(server.node())) {
                    step.fail(ProblemCode.TARGET_LAGS, job.target() + " does not stream", true);
                    return;
                  }
                  postgres.directory().ifPresent(directory -> directory.open = false);
                  server.commits().terminate();
                  server.replication().closeToSenders(job.target());
                  shutDown(job, step, server);
                }));
  }

  /** Shuts down. The WAL senders wait until the shutdown checkpoint is confirmed. */
  private void shutDown(Job.StopForSwitchover job, JobRun run, SimPostmaster server) {
    run.after(
        sim.delay(10, 100),
        () -> {
          server.touch();
          Lsn end = server.wal().insertEnd();
          run.poll(
              () -> server.life().isEnded() || isGoneOrThere(job, server),
              sim.now() + Nanos.of(job.bound()),
              () -> boundReached(job, run),
              () -> ended(job, run, server, end));
        });
  }

  private static boolean isGoneOrThere(Job.StopForSwitchover job, SimPostmaster server) {
    return job.target().equals(server.node())
        ? server.replication().isSentToAll()
        : server.replication().sender(job.target()).map(Stream::isCaughtUp).orElse(true);
  }

  private void ended(Job.StopForSwitchover job, JobRun run, SimPostmaster server, Lsn end) {
    if (server.life().isEnded()) {
      run.fail(ProblemCode.NOT_SHUT_DOWN, "it ended before its shutdown checkpoint", false);
    } else {
      postgres.stopped(server);
      postgres.directory().ifPresent(directory -> directory.shutDownAt = Optional.of(end));
      if (job.drainsCopy() && !postgres.upgrade().drain(end)) {
        run.fail(ProblemCode.UPGRADE_FAILED, "a copy cannot be reached", false);
      } else {
        report(job, run, end);
      }
    }
  }

  private void report(Job.StopForSwitchover job, JobRun run, Lsn end) {
    if (job.toOtherSite()
        && postgres
            .reachable(job.target())
            .filter(target -> target.wal().flushedEnd().lsn().isAtLeast(end))
            .isEmpty()) {
      run.fail(ProblemCode.NOT_STREAMING, job.target() + " did not confirm the last WAL", false);
    } else {
      run.end(new JobResult.Stopped(end));
    }
  }

  private void boundReached(Job.StopForSwitchover job, JobRun run) {
    if (job.immediateOnBound()) {
      engine.kill(
          run,
          () -> run.fail(ProblemCode.STOPPED_IMMEDIATELY, "killed after " + job.bound(), false));
    } else {
      run.fail(ProblemCode.STOP_BOUND, "it did not stop within " + job.bound(), true);
    }
  }
}
