package dev.regent.simulation.mutants.scene;

import dev.regent.protocol.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;

/** H6: the primary is down in a pause, and the one before it wakes just before the resume. */
public final class ResumeAfterWaking implements Directed {
  @Override
  public void play() {
    Cluster cluster = Stage.usual(47);
    cluster.freeze(Stage.A).expectPrimary(Stage.B, Stage.seconds(7)).runFor(Stage.seconds(1));
    cluster.ask(new Command.Pause("test")).runFor(Stage.seconds(1));
    cluster.killPostmaster(Stage.B, false).runFor(Stage.seconds(1));

    long before = lastReport(cluster);
    Stage.step(cluster.wake(Stage.A), Stage.seconds(2), () -> lastReport(cluster) != before);
    cluster.cut(Stage.A, Stage.W).ask(new Command.Resume("test")).runFor(Stage.millis(100)).heal();

    cluster.runFor(Stage.seconds(10));
    cluster.ask(new Command.Resume("test")).settle().requireNothingLost();
  }

  /** The number of the last one that the leader has of the frozen node. */
  private static long lastReport(Cluster cluster) {
    return cluster
        .node(Stage.W)
        .voter()
        .flatMap(voter -> voter.state())
        .flatMap(state -> state.observations().report(Stage.A))
        .orElseThrow()
        .what()
        .sequence();
  }
}
