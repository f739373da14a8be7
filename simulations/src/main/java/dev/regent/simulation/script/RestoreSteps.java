package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.restore.Restore;
import dev.regent.simulation.scenario.Step;
import dev.regent.simulation.scenario.StepVerb;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/** An operator who restores a simulated cluster. */
public final class RestoreSteps {
  private static final Duration BOUND = Duration.ofSeconds(30);

  private final Cluster cluster;
  private final Director director;

  public RestoreSteps(Cluster cluster) {
    this.cluster = cluster;
    this.director = new Director(cluster.world(), new TreeMap<>());
  }

  /**
   * Orders a point-in-time restore on this node, to just before one of the most recently written
   * rows.
   */
  public RestoreSteps order(NodeId node) {
    director.perform(new Step(Duration.ZERO, StepVerb.RESTORE_ON, List.of(node.name())));
    return this;
  }

  public RestoreSteps accept() {
    director.perform(new Step(Duration.ZERO, StepVerb.ACCEPT_RESTORE, List.of()));
    return this;
  }

  /** Orders a restore, waits until the copy is ready, and accepts it. */
  public RestoreSteps acceptOn(NodeId node) {
    return order(node).await(Restore.Ready.class).accept();
  }

  public RestoreSteps await(Class<? extends Restore.Stage> stage) {
    cluster.until("the restore is " + stage.getSimpleName(), BOUND, () -> isIn(stage));
    return this;
  }

  public boolean isIn(Class<? extends Restore.Stage> stage) {
    return cluster.state().restore().filter(one -> stage.isInstance(one.stage())).isPresent();
  }

  /** Returns whether a restored copy has become the primary. */
  public boolean isCompleted() {
    return cluster.state().restores().filter(all -> !all.completed().isEmpty()).isPresent();
  }
}
