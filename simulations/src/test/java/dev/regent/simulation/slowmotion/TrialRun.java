package dev.regent.simulation.slowmotion;

import static dev.regent.simulation.slowmotion.SlowCluster.WITNESS;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.CommandRun;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.faults.HostOperation;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.slowmotion.SlowCluster.Roles;
import dev.regent.simulation.slowmotion.Trial.Option;
import dev.regent.simulation.untidy.OwnArchive;
import dev.regent.simulation.untidy.Work;
import java.time.Duration;

/** Runs one trial on a redundant cluster, and leaves the cluster redundant unless it fails. */
record TrialRun(Trial trial, SlowCluster cluster, Clients clients, Diary diary) {
  private static final Duration SIGN_LIMIT = Duration.ofSeconds(5);
  private static final String ACCEPT_LOSS = "--accept-data-loss";

  void run() {
    Roles before = cluster.configure(trial);
    diary.note("%s is the primary".formatted(before.primary()));
    if (trial.has(Option.UNTIDY)) {
      clients.untidy().open(cluster.nodes().servers(), Work.selected());
      diary.note("the untidy workload is open");
    }
    StepStarter.Started step = new StepStarter(cluster, clients, before).start(trial.step());
    if (!cluster.files().isDelaying(step.worker(), SIGN_LIMIT)) {
      throw new DrillFailed("the step has ended before the fault");
    }
    diary.note("the step is slow on %s".formatted(step.worker()));
    inject(step.roles());
    awaitFailover(step.roles());
    boolean wasMisadvised =
        trial.fault() == Fault.PRIMARY_STANDBY_CUT
            && trial.has(Option.WITNESS_WAL)
            && askForFailover(step.roles());
    if (trial.has(Option.EARLY_REPAIR)) {
      repair();
      Await.pass(reactionTime());
      release();
    } else {
      release();
      awaitWrites();
      repair();
    }
    check();
    if (wasMisadvised) {
      throw new DrillFailed("regent failover advised a loss, although the witness had every row");
    }
  }

  private void inject(Roles roles) {
    switch (trial.fault()) {
      case PRIMARY_LOST -> cluster.hurt(roles.primary(), HostOperation.POWER_OFF);
      case STANDBY_LOST -> cluster.hurt(roles.standby(), HostOperation.POWER_OFF);
      case WITNESS_LOST -> cluster.hurt(WITNESS, HostOperation.POWER_OFF);
      case POSTGRES_CRASHED -> cluster.hurt(crashing(roles), HostOperation.KILL_POSTMASTER);
      case PRIMARY_STANDBY_CUT -> cluster.cut(roles.primary(), roles.standby());
      case PRIMARY_WITNESS_CUT -> cluster.cut(roles.primary(), WITNESS);
      case STANDBY_WITNESS_CUT -> cluster.cut(roles.standby(), WITNESS);
    }
  }

  private NodeId crashing(Roles roles) {
    boolean isRunning = Signals.postmaster(cluster.server(roles.standby())).isPresent();
    return trial.has(Option.STANDBY_CRASHES) && isRunning ? roles.standby() : roles.primary();
  }

  /** Returns the time after which Regent has reacted to a silent node. */
  private Duration reactionTime() {
    return cluster.nodes().timings().watch();
  }

  private void awaitFailover(Roles roles) {
    if (clients.isAcknowledgedBy(roles.standby(), reactionTime())) {
      diary.note("%s has taken over".formatted(roles.standby()));
    }
  }

  /**
   * Plays an operator who wants the standby to take over. If that standby was streaming until the
   * cut, the witness has all that it lacks, so even an accepted loss must not cost a row.
   *
   * @return whether Regent advised accepting a loss in that case
   */
  private boolean askForFailover(Roles roles) {
    if (!cluster.isWitnessConfirming()) {
      diary.note("the witness does not confirm");
      return false;
    }
    String target = "--target=" + roles.standby();
    CommandRun answer = cluster.regent("failover", target, "--no-wait");
    boolean isMisadvised = answer.err().contains(ACCEPT_LOSS) && trial.step().hasStreamingStandby();
    if (isMisadvised) {
      diary.note("regent failover advises %s".formatted(ACCEPT_LOSS));
      answer = cluster.regent("failover", target, ACCEPT_LOSS, "--no-wait");
    }
    diary.note("regent failover is %s".formatted(answer.code() == 0 ? "accepted" : "refused"));
    if (answer.code() == 0) {
      awaitFailover(roles);
    }
    return isMisadvised;
  }

  /** Gives a failover that the slow step has delayed the time to finish under the fault. */
  private void awaitWrites() {
    diary.note(
        clients
            .nextCommit(reactionTime())
            .map(commit -> commit.where().node() + " accepts writes")
            .orElse("no node accepts writes"));
  }

  private void release() {
    cluster.hosts().dataNodes().forEach(cluster.files()::release);
    diary.note("released");
  }

  private void repair() {
    cluster.repair();
    diary.note("repaired");
  }

  private void check() {
    Roles roles = cluster.awaitRedundant();
    if (clients.nextCommit(Launcher.WAIT_LIMIT).isEmpty()) {
      throw new DrillFailed("the cluster is reported as redundant, but accepts no writes");
    }
    diary.note("redundant under %s".formatted(roles.primary()));
    clients.untidy().finish(cluster.nodes().servers());
    clients.requireEveryRow();
    cluster
        .ownArchive()
        .ifPresent(
            it -> it.awaitHistoryOf(cluster.value(roles.primary(), OwnArchive.SWITCH_SEGMENT)));
    if (trial.step() == LongStep.RESTORE) {
      cluster.regent("restore", "--discard").succeeded();
    }
    cluster.run(roles.primary(), "DROP TABLE IF EXISTS public.bulk");
  }
}
