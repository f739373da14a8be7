package dev.regent.simulation.world.postgres;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.ReplicationClient;
import dev.regent.agent.engine.core.DiscardRule;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Models the job that makes a server a standby: with its data as it is, after a rewind, or from a
 * new base backup (D1, D2).
 */
final class FollowJob {
  private static final long STREAM_LIMIT = 20 * Nanos.SECOND;

  private final Sim sim;
  private final Postgres postgres;
  private final EngineModel engine;

  FollowJob(Sim sim, Postgres postgres, EngineModel engine) {
    this.sim = sim;
    this.postgres = postgres;
    this.engine = engine;
  }

  void run(Job.Follow job, JobRun run) {
    if (postgres.directory().isEmpty()) {
      copy(job, run);
      return;
    }
    SimDirectory own = postgres.directory().get();
    if (!own.systemId.equals(job.upstream().systemId())) {
      run.fail(ProblemCode.WRONG_SYSTEM_ID, own.systemId + " here", false);
      return;
    }
    withUpstream(job, run, () -> join(job, run, own));
  }

  private void join(Job.Follow job, JobRun run, SimDirectory own) {
    if (own.fresh && postgres.server().filter(SimPostmaster::isConsistent).isPresent()) {
      // The new copy has become consistent, so it needs no more WAL from the server that it was
      // copied from. From here on it is compared with the upstream like any other data directory,
      // because the job's upstream may be another node by now, from which the copy has diverged.
      own.intact = true;
      own.fresh = false;
      joinRunning(job, run, own);
    } else if (own.fresh) {
      startFollowing(job, run);
    } else if (!own.intact) {
      permitted(job, run, ProblemCode.NOT_INTACT, () -> copy(job, run));
    } else {
      engine.startAlone(run, () -> joinRunning(job, run, own));
    }
  }

  private void joinRunning(Job.Follow job, JobRun run, SimDirectory own) {
    postgres.directoryOf(upstream(job)).ifPresent(own::inheritLists);
    boolean receives = isReceiving(job);
    if (receives && own.cut.isEmpty()) {
      own.open = job.readers();
      await(job, run);
      return;
    }
    engine.stopReceiving(run, () -> withUpstream(job, run, () -> compare(job, run, own)));
  }

  private void compare(Job.Follow job, JobRun run, SimDirectory own) {
    SimDirectory source = postgres.directoryOf(upstream(job)).orElseThrow();
    WalPosition end = postgres.server().map(SimPostmaster::end).orElseGet(own.wal::flushedEnd);
    DiscardRule.Own here = describe(own, end);
    var there =
        new DiscardRule.Primary(
            source.systemId,
            source.wal.lineage(),
            source.wal.byteEnd().lsn(),
            source.continued,
            source.lossAccepted);
    Optional<DiscardRule.Obstacle> obstacle = DiscardRule.obstacle(here, there);
    if (obstacle.isPresent() && !job.toOtherSite()) {
      run.fail(obstacle.get().code(), obstacle.get().toString(), true);
      return;
    }
    own.byHandFrom = own.byHandFrom.filter(_ -> !DiscardRule.isAncestor(here, there));
    converge(job, run, own, end);
  }

  private DiscardRule.Own describe(SimDirectory own, WalPosition end) {
    DiscardRule.ByHand byHand =
        own.byHandFrom
            .map(from ->
                from.equals(end.timeline()) && !own.wal.hasRowOnNewestTimeline()
                    ? DiscardRule.ByHand.WITHOUT_COMMITS
                    : DiscardRule.ByHand.WITH_COMMITS)
            .orElse(DiscardRule.ByHand.NEVER);
    return new DiscardRule.Own(
        own.wal.lineage(), Optional.of(end.lsn()), byHand, postgres.acknowledged().positions());
  }

  private void converge(Job.Follow job, JobRun run, SimDirectory own, WalPosition end) {
    Wal theirs = postgres.directoryOf(upstream(job)).orElseThrow().wal;
    if (own.byHandFrom.isPresent() && theirs.lineage().clip(end).isPresent()) {
      permitted(job, run, ProblemCode.DIVERGED, () -> copy(job, run));
    } else if (!theirs.contains(end)) {
      permitted(job, run, ProblemCode.DIVERGED, () -> rewindOrCopy(job, run, own));
    } else if (end.timeline().equals(theirs.timeline())
        && !theirs.byteEnd().lsn().isAtLeast(end.lsn())) {
      permitted(job, run, ProblemCode.AHEAD, () -> copy(job, run));
    } else if (!postgres.directoryOf(upstream(job)).orElseThrow().hasWalFrom(end.lsn())) {
      permitted(job, run, ProblemCode.WAL_GONE, () -> copy(job, run));
    } else {
      attach(job, run, own);
    }
  }

  private void attach(Job.Follow job, JobRun run, SimDirectory own) {
    own.cut = Optional.empty();
    own.upstream = Optional.of(upstream(job));
    own.open = job.readers();
    run.after(
        sim.delay(2, 60),
        () -> {
          postgres.server().map(SimPostmaster::replication).ifPresent(SimReplication::retrieveSoon);
          await(job, run);
        });
  }

  private void rewindOrCopy(Job.Follow job, JobRun run, SimDirectory own) {
    if (job.remedy().allowsRewind()) {
      rewind(job, run, own);
    } else {
      copy(job, run);
    }
  }

  /**
   * Models {@code pg_rewind}: marks the data directory as not intact, so that it is not trusted if
   * the job is interrupted, stops the server cleanly, and then takes over the upstream's data.
   */
  private void rewind(Job.Follow job, JobRun run, SimDirectory own) {
    SimDirectory source = postgres.directoryOf(upstream(job)).orElseThrow();
    if (!source.checkpointed.equals(job.upstream().timeline())) {
      source.checkpointed = source.wal.timeline();
    }
    own.intact = false;
    Runnable finish =
        () -> {
          own.rewindTo(postgres.directoryOf(upstream(job)).orElseThrow().wal.copy());
          startFollowing(job, run);
        };
    run.after(
        sim.delay(20, 300),
        () -> {
          postgres.server().ifPresent(postgres::stopped);
          run.through(
              LongStep.REWIND,
              postgres.strain().steps(),
              () -> run.after(sim.delay(300, 1_500), () -> withUpstream(job, run, finish)));
        });
  }

  void reinitialize(Job.Reinitialize job, JobRun run) {
    Runnable copy = () -> copy(job.follow(), run);
    if (job.inPlace()) {
      sim.probe().overwritten(postgres.node());
      withUpstream(job.follow(), run, () -> overwrite(run, copy));
    } else {
      copy.run();
    }
  }

  /** Marks the data directory as not intact, stops the server, and deletes the data (D1). */
  private void overwrite(JobRun run, Runnable then) {
    Optional<SimDirectory> old = postgres.directory();
    old.ifPresent(own -> {
      own.intact = false;
      own.fresh = false;
    });
    engine.kill(
        run,
        () -> {
          old.ifPresent(own -> own.rewindTo(new Wal()));
          then.run();
        });
  }

  /** Takes a base backup into a side directory, which replaces the old one when it is complete. */
  private void copy(Job.Follow job, JobRun run) {
    Runnable swap = () -> engine.kill(run, () -> withUpstream(job, run, () -> put(job, run)));
    withUpstream(
        job,
        run,
        () ->
            run.through(
                LongStep.BASE_BACKUP,
                postgres.strain().steps(),
                () -> streamBackupWal(job, run),
                () -> run.after(sim.delay(800, 4_000), () -> withUpstream(job, run, swap))));
  }

  /**
   * Models the WAL stream of a base backup, which reports its flush position to the source as a
   * standby does. These reports must not confirm commits (S7).
   */
  private void streamBackupWal(Job.Follow job, JobRun run) {
    String name = ReplicationClient.BASE_BACKUP.nameOn(postgres.node());
    postgres
        .reachable(upstream(job))
        .filter(source -> source.phase() == SimPostmaster.Phase.PRIMARY)
        .ifPresentOrElse(
            source ->
                source
                    .commits()
                    .release(
                        source.replication()::walSenders,
                        List.of(new Commits.Client(name, source.end().lsn()))),
            () -> run.fail(ProblemCode.PG_BASEBACKUP_FAILED, "the source has gone", true));
  }

  private void put(Job.Follow job, JobRun run) {
    SimDirectory source = postgres.directoryOf(upstream(job)).orElseThrow();
    SimDirectory copy = new SimDirectory(source.systemId, source.wal.copy());
    copy.intact = false;
    copy.fresh = true;
    copy.checkpointed = source.checkpointed;
    copy.inheritLists(source);
    postgres.replace(copy);
    startFollowing(job, run);
  }

  private void startFollowing(Job.Follow job, JobRun run) {
    engine.withDirectory(
        run,
        (directory, step) -> {
          directory.cut = Optional.empty();
          directory.upstream = Optional.of(upstream(job));
          engine.launch(
              step,
              Optional.of(upstream(job)),
              () ->
                  awaitStream(
                      job,
                      step,
                      () -> {
                        directory.intact = true;
                        directory.fresh = false;
                        directory.open = job.readers();
                        postgres.clean();
                        step.done();
                      }));
        });
  }

  private void await(Job.Follow job, JobRun run) {
    awaitStream(job, run, run::done);
  }

  private void awaitStream(Job.Follow job, JobRun run, Runnable then) {
    run.whileAdvancing(
        () ->
            isReceiving(job)
                && postgres.timeline().equals(job.upstream().timeline())
                && postgres.server().filter(SimPostmaster::isConsistent).isPresent(),
        () -> postgres.strain().steps().workedAt(LongStep.CRASH_RECOVERY),
        new JobRun.Patience(STREAM_LIMIT, ProblemCode.NOT_STREAMING),
        then);
  }

  private boolean isReceiving(Job.Follow job) {
    return postgres
        .server()
        .filter(SimPostmaster::answers)
        .flatMap(found -> found.replication().receiver())
        .filter(stream -> stream.source().equals(upstream(job)))
        .isPresent();
  }

  private void permitted(Job.Follow job, JobRun run, ProblemCode code, Runnable then) {
    if (job.remedy().allowsCopy()) {
      if (!job.toOtherSite() && postgres.directory().filter(own -> own.intact).isPresent()) {
        BitSet rows = postgres.facts().rowsHere();
        postgres.directoryOf(upstream(job)).ifPresent(source -> rows.andNot(source.wal.rows()));
        sim.probe().discarding(postgres.node(), rows);
      }
      then.run();
    } else {
      run.fail(code, code + "; a rewind or rebuild is not permitted yet", true);
    }
  }

  /**
   * Continues if the job's upstream is reachable and is a primary on the job's timeline. Otherwise,
   * the job fails.
   */
  private void withUpstream(Job.Follow job, JobRun run, Runnable then) {
    run.after(
        sim.briefDelay(500, 5_000),
        () -> {
          Optional<SimPostmaster> found =
              postgres
                  .reachable(upstream(job))
                  .filter(server -> server.phase() == SimPostmaster.Phase.PRIMARY)
                  .filter(server -> server.wal().timeline().equals(job.upstream().timeline()));
          if (found.isPresent()) {
            then.run();
          } else {
            run.fail(ProblemCode.UPSTREAM_UNREACHABLE, upstream(job) + " is no such primary", true);
          }
        });
  }

  private static NodeId upstream(Job.Follow job) {
    return job.upstream().node();
  }
}
