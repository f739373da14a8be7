package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.guard.core.Answer;
import dev.regent.agent.guard.core.GuardCommand;
import dev.regent.agent.guard.core.KillMode;
import dev.regent.agent.guard.core.Launch;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A model of the engine, the part of the daemon that carries out the agent's jobs on PostgreSQL.
 * Every job takes time, and can be interrupted meanwhile.
 */
public final class EngineModel {
  private static final Launch LAUNCH = new Launch(List.of("postgres"), List.of(), "/d", "/l");

  private static final long START_LIMIT = 1_800 * Nanos.SECOND;
  private static final JobRun.Patience REPLAYING =
      new JobRun.Patience(10 * Nanos.SECOND, ProblemCode.REPLAY_STANDS_STILL);
  private static final long PROMOTE_LIMIT = 30 * Nanos.SECOND;

  private final Sim sim;
  private final Postgres postgres;
  private final GuardPort guard;
  private final FollowJob follow;
  private final SwitchoverJob switchover;

  public EngineModel(Sim sim, Postgres postgres, GuardPort guard) {
    this.sim = sim;
    this.postgres = postgres;
    this.guard = guard;
    this.follow = new FollowJob(sim, postgres, this);
    this.switchover = new SwitchoverJob(sim, postgres, this);
  }

  /**
   * Starts a job in the given daemon process. The job goes no further once that process has ended.
   */
  public JobRun run(Job job, Life daemon, Consumer<JobResult> ended) {
    JobRun run = new JobRun(sim, daemon, ended);
    boolean writes = !(job instanceof Job.Kill);
    if (writes) {
      run.writeTo(postgres.volume());
    }
    run.after(sim.briefDelay(50, 500), () -> carryOut(job, run));
    return run;
  }

  private void carryOut(Job job, JobRun run) {
    switch (job) {
      case Job.Bootstrap() -> bootstrap(run);
      case Job.Start() -> startAlone(run, run::done);
      case Job.Cut cut -> cut(run, cut);
      case Job.Follow it -> follow.run(it, run);
      case Job.FetchWal fetch ->
          run.through(LongStep.FETCH, steps(), () -> postgres.relay().fetch(fetch, run, this));
      case Job.Replay() -> replay(run);
      case Job.Promote promote -> promote(promote, run);
      case Job.ApplySync apply -> apply(apply, run);
      case Job.Open() -> setOpen(run, true);
      case Job.Close() -> setOpen(run, false);
      case Job.Checkpoint _ -> run.through(LongStep.CHECKPOINT, steps(), () -> checkpoint(run));
      case Job.StopForSwitchover stop -> switchover.run(stop, run);
      case Job.Kill() -> kill(run, run::done);
      case Job.Restart _ -> stop(run);
      case Job.Reinitialize copy -> follow.reinitialize(copy, run);
      case Job.RestoreStep step -> postgres.restore().run(step, run, this);
      case Job.UpgradeStep step -> postgres.upgrade().run(step, run, this);
      case Job.Reload _ -> run.after(sim.delay(2, 20), run::done);
    }
  }

  private StepDurations steps() {
    return postgres.strain().steps();
  }

  private void stop(JobRun run) {
    run.after(
        sim.delay(20, 500),
        () -> {
          postgres.server().ifPresent(postgres::stopped);
          run.done();
        });
  }

  private void bootstrap(JobRun run) {
    run.after(
        sim.delay(400, 1_500),
        () -> {
          if (postgres.directory().isEmpty()) {
            Wal wal = new Wal();
            wal.append(new TimelineId(1), Wal.NO_ROW, 1_000);
            wal.flush(wal.insertEnd());
            SimDirectory made = new SimDirectory(SimDirectory.newSystemId(sim), wal);
            made.checkpointed = new TimelineId(1);
            postgres.replace(made);
          }
          run.done();
        });
  }

  /**
   * Starts the server without an upstream, unless it is already running. It then waits until the
   * server has replayed the WAL that it had at its start, and fails the job unless the server is in
   * recovery.
   */
  void startAlone(JobRun run, Runnable then) {
    withDirectory(
        run,
        (directory, step) -> {
          if (!directory.intact) {
            step.fail(
                ProblemCode.NOT_INTACT,
                "a rewind was interrupted; the node will be reinitialized",
                true);
            return;
          }
          launch(step, Optional.empty(), () -> awaitRecovery(step, then));
        });
  }

  private void awaitRecovery(JobRun run, Runnable then) {
    run.until(
        () ->
            postgres.server().filter(s -> s.answers() && s.isConsistent()).isPresent()
                || postgres.server().isEmpty(),
        START_LIMIT,
        ProblemCode.START_TIMEOUT,
        () -> {
          if (postgres.server().isEmpty()) {
            run.fail(ProblemCode.DIED_AT_START, "it did not start", true);
          } else if (!postgres.isInRecovery()) {
            run.fail(ProblemCode.NOT_IN_RECOVERY, "it is out of recovery", true);
          } else {
            then.run();
          }
        });
  }

  /** Starts the server unless it is running. */
  void launch(JobRun run, Optional<NodeId> upstream, Runnable then) {
    if (postgres.server().isPresent()) {
      then.run();
      return;
    }
    if (postgres.isAnythingLeft()) {
      run.fail(ProblemCode.PROCESSES_LEFT, "processes of the old server live", true);
      return;
    }
    withDirectory(
        run,
        (directory, step) -> {
          directory.upstream = upstream;
          directory.open = false;
          directory.names = SyncRule.BLOCK;
          ask(step, new GuardCommand.Start(LAUNCH), then);
        });
  }

  /** Sends a command to the guard, and continues if the guard carries it out. */
  void ask(JobRun run, GuardCommand command, Runnable then) {
    guard.ask(
        command, answer -> run.after(sim.briefDelay(20, 100), () -> answered(run, answer, then)));
  }

  private static void answered(JobRun run, Answer answer, Runnable then) {
    switch (answer) {
      case Answer.Done(), Answer.Renewing(_) -> then.run();
      case Answer.Refused(String reason) -> run.fail(ProblemCode.GUARD_REFUSED, reason, true);
    }
  }

  void kill(JobRun run, Runnable then) {
    ask(run, new GuardCommand.Kill(KillMode.QUIT_THEN_KILL), then);
  }

  private void cut(JobRun run, Job.Cut job) {
    withDirectory(
        run,
        (directory, step) -> {
          directory.cut = Optional.of(job.revision());
          directory.open &= !job.closes();
          stopReceiving(step, step::done);
        });
  }

  /** Stops the WAL receiver after a short delay. No new receiver starts. */
  void stopReceiving(JobRun run, Runnable then) {
    withDirectory(
        run,
        (directory, step) -> {
          directory.upstream = Optional.empty();
          step.after(
              sim.delay(2, 60),
              () -> {
                postgres.server().ifPresent(found -> found.replication().stopReceiving());
                step.after(sim.delay(1, 20), then);
              });
        });
  }

  private void replay(JobRun run) {
    withDirectory(
        run,
        (directory, step) -> {
          directory.open = false;
          postgres.server().ifPresent(server -> server.replay().hold(false));
          replayed(step, step::done);
        });
  }

  private void replayed(JobRun run, Runnable then) {
    run.whileAdvancing(
        () -> postgres.server().filter(SimPostmaster::isReplayed).isPresent(),
        () -> postgres.server().map(server -> server.replayed().value()).orElse(0L),
        REPLAYING,
        then);
  }

  private void promote(Job.Promote job, JobRun run) {
    if (postgres.server().isEmpty()) {
      run.fail(ProblemCode.SQL_FAILED, "there is no server to promote", true);
    } else if (postgres.isInRecovery()) {
      prepare(job, run);
    } else {
      closed(job, run);
    }
  }

  private void prepare(Job.Promote job, JobRun run) {
    withDirectory(
        run,
        (directory, step) -> {
          directory.upstream = Optional.empty();
          directory.names = job.initial();
          directory.open = false;
          step.after(
              sim.delay(2, 40),
              () -> {
                postgres
                    .server()
                    .ifPresent(server -> {
                      server.replication().stopReceiving();
                      server.replay().hold(false);
                      server.settle(job.initial());
                    });
                reserve(job, step);
              });
        });
  }

  private void reserve(Job.Promote job, JobRun run) {
    if (postgres.timeline().next().compareTo(job.timeline()) > 0) {
      run.fail(ProblemCode.TIMELINE_TAKEN, "timeline " + job.timeline() + " is taken here", false);
      return;
    }
    postgres.directory().ifPresent(directory -> directory.list(job));
    postgres.reserve(Optional.of(job.timeline()));
    replayed(
        run,
        () ->
            ask(
                run,
                new GuardCommand.Promote(job.token()),
                () ->
                    run.until(
                        () -> postgres.server().isPresent() && !postgres.isInRecovery(),
                        PROMOTE_LIMIT,
                        ProblemCode.PROMOTE_TIMEOUT,
                        () -> closed(job, run))));
  }

  private void closed(Job.Promote job, JobRun run) {
    withDirectory(
        run,
        (directory, step) -> {
          directory.open = false;
          TimelineId timeline = directory.wal.timeline();
          if (!timeline.equals(job.timeline())) {
            step.fail(
                ProblemCode.WRONG_TIMELINE, "on " + timeline + ", not " + job.timeline(), false);
          } else {
            postgres.server().ifPresent(SimPostmaster::acceptPromotion);
            directory.promotedOn = timeline;
            step.end(
                new JobResult.Promoted(
                    job.token(),
                    timeline,
                    directory.wal.begin(timeline),
                    Optional.of(ServerObservations.history(directory))));
          }
        });
  }

  /**
   * Changes {@code synchronous_standby_names} and begins a reload. The job ends some time later,
   * when the last of the server's processes has applied the new value (S1).
   */
  private void apply(Job.ApplySync job, JobRun run) {
    withPrimary(
        run,
        (server, step) -> {
          SyncRule rule = job.rule();
          SimDirectory directory = postgres.directory().orElseThrow();
          directory.names = rule;
          directory.byHandFrom = Optional.empty();
          boolean tightens = rule.required() > 0;
          // Only the checkpointer can turn synchronous commits on, and it may be busy with a
          // checkpoint.
          boolean needsCheckpoint = tightens && server.commits().isAsynchronous();
          directory.open |= job.opens() && !needsCheckpoint;
          Runnable prove =
              needsCheckpoint
                  ? () -> step.through(LongStep.CHECKPOINT, steps(), () -> inForce(job, step))
                  : () -> inForce(job, step);
          server.announce(rule);
          step.after(tightens ? sim.delay(10, 150) : sim.delay(3, 25), prove);
        });
  }

  private void inForce(Job.ApplySync job, JobRun run) {
    withPrimary(
        run,
        (server, step) -> {
          server.settle(job.rule());
          server.touch();
          postgres.directory().orElseThrow().open |= job.opens();
          if (job.rule().required() == 0) {
            server.changeCommits(Commits::clearFlag);
          }
          step.end(new JobResult.SyncInForce(job.revision(), job.rule(), server.wal().insertEnd()));
        });
  }

  private void setOpen(JobRun run, boolean open) {
    run.after(
        sim.delay(2, 20),
        () ->
            withDirectory(
                run,
                (directory, step) -> {
                  directory.open = open;
                  if (!open) {
                    postgres.server().ifPresent(server -> server.commits().terminate());
                  }
                  step.done();
                }));
  }

  private void checkpoint(JobRun run) {
    run.after(
        sim.delay(10, 300),
        () ->
            withPrimary(
                run,
                (server, step) -> {
                  postgres
                      .directory()
                      .ifPresent(directory -> directory.checkpointed = directory.wal.timeline());
                  step.done();
                }));
  }

  void withDirectory(JobRun run, BiConsumer<SimDirectory, JobRun> then) {
    postgres
        .directory()
        .ifPresentOrElse(
            directory -> then.accept(directory, run),
            () -> run.fail(ProblemCode.NO_CONTROL_FILE, "there is no data directory", true));
  }

  void withPrimary(JobRun run, BiConsumer<SimPostmaster, JobRun> then) {
    postgres
        .server()
        .filter(server -> server.phase() == SimPostmaster.Phase.PRIMARY && server.answers())
        .ifPresentOrElse(
            server -> then.accept(server, run),
            () -> run.fail(ProblemCode.NOT_PRIMARY, "it is no primary that answers", true));
  }
}
