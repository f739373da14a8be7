package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Director;
import dev.regent.simulation.script.RestoreSteps;
import dev.regent.simulation.world.postgres.ByHand;
import dev.regent.simulation.world.postgres.LongStep;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The steps that take long on a large database, each with the actions that trigger it in a cluster
 * whose primary is node a.
 */
public enum SlowStep {
  BASE_BACKUP(LongStep.BASE_BACKUP, SlowStep::outrunStandby),
  REWIND(LongStep.REWIND, SlowStep::divergePrimary),
  CRASH_RECOVERY(LongStep.CRASH_RECOVERY, cluster -> cluster.killPostmaster(A, false)),
  CRASH_RECOVERY_OF_ONLY_CANDIDATE(LongStep.CRASH_RECOVERY, SlowStep::crashWithoutStandby),
  CHECKPOINT(LongStep.CHECKPOINT, cluster -> perform(cluster, StepVerb.SWITCHOVER)),
  FETCH(LongStep.FETCH, SlowStep::loseStandbyThenPrimary),
  ARCHIVING(LongStep.ARCHIVING, cluster -> new RestoreSteps(cluster).acceptOn(B)),
  BACKUP(LongStep.BACKUP, cluster -> perform(cluster, StepVerb.BACK_UP)),
  RESTORE(LongStep.RESTORE, cluster -> new RestoreSteps(cluster).order(B)),
  REPLAY(Optional.empty(), SlowStep::buildBacklog);

  private final Optional<LongStep> step;
  private final Consumer<Cluster> cause;

  SlowStep(LongStep step, Consumer<Cluster> cause) {
    this(Optional.of(step), cause);
  }

  SlowStep(Optional<LongStep> step, Consumer<Cluster> cause) {
    this.step = step;
    this.cause = cause;
  }

  /**
   * Makes this step take the given time from now on, triggers it, and returns when it is under way.
   * {@link #REPLAY} ignores the duration, and instead builds up WAL that the standby replays
   * slowly.
   */
  void begin(Cluster cluster, Duration duration) {
    step.ifPresent(
        one -> perform(cluster, StepVerb.LET_STEP_TAKE, one.word(), duration.toSeconds() + "s"));
    cause.accept(cluster);
    step.ifPresent(one ->
        cluster.until(
            one.word() + " is under way",
            seconds(30),
            () ->
                cluster.world().servers().stream()
                    .anyMatch(server -> server.strain().steps().isUnderWay(one))));
  }

  private static void perform(Cluster cluster, StepVerb verb, String... places) {
    new Director(cluster.world(), new TreeMap<>())
        .perform(new Step(Duration.ZERO, verb, List.of(places)));
  }

  private static void outrunStandby(Cluster cluster) {
    cluster.powerOff(B).runFor(seconds(6));
    new ByHand(cluster.world().server(A)).dropOldWal();
    cluster.powerOn(B);
  }

  private static void divergePrimary(Cluster cluster) {
    cluster.cut(A, B).runFor(millis(150)).powerOff(A).heal().expectPrimary(B, seconds(15));
    cluster.powerOn(A);
  }

  private static void crashWithoutStandby(Cluster cluster) {
    cluster.powerOff(B).runFor(seconds(6)).killPostmaster(A, false).runFor(seconds(1)).powerOn(B);
  }

  private static void loseStandbyThenPrimary(Cluster cluster) {
    cluster.powerOff(B).runFor(seconds(6)).powerOff(A).powerOn(B);
  }

  private static void buildBacklog(Cluster cluster) {
    cluster.world().server(B).strain().replayAt(2);
    cluster.world().server(A).strain().load(true);
    cluster.runFor(seconds(3)).world().server(A).strain().load(false);
  }
}
