package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * H6: the primary is down during a pause, and the previous primary, which was frozen, wakes up just
 * before the resume. It is then the only writable server, but the resume must not make it the
 * primary, because it lacks its successor's writes. The resume accepts a loss, because A1 would
 * otherwise refuse it too.
 */
public final class ResumeAfterWaking implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(47);
    cluster
        .freeze(SceneKit.A)
        .expectPrimary(SceneKit.B, SceneKit.seconds(7))
        .runFor(SceneKit.seconds(1));
    cluster.ask(new Command.Pause("test")).runFor(SceneKit.seconds(1));
    cluster.killPostmaster(SceneKit.B, false).runFor(SceneKit.seconds(1));

    long before = lastReport(cluster);
    SceneKit.step(
        cluster.wake(SceneKit.A), SceneKit.seconds(2), () -> lastReport(cluster) != before);
    cluster
        .cut(SceneKit.A, SceneKit.W)
        .ask(new Command.Resume("test", Optional.of(true)))
        .runFor(SceneKit.millis(100))
        .heal();

    cluster.runFor(SceneKit.seconds(10));
    cluster.ask(new Command.Resume("test")).settle().requireNothingLost();
  }

  /** Returns the sequence number of the frozen node's last report to the leader. */
  private static long lastReport(Cluster cluster) {
    return cluster
        .node(SceneKit.W)
        .voter()
        .flatMap(voter -> voter.state())
        .flatMap(state -> state.observations().report(SceneKit.A))
        .orElseThrow()
        .what()
        .sequence();
  }
}
