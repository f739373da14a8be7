package dev.regent.simulation.mutants.scene.holder;

import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L5: the primary's guard restarts, which begins a new session. The leader has not learned of that
 * session, and keeps sending instructions for the old one.
 */
public final class OldLife implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(41);
    cluster.world().mail().keep(e -> SceneKit.is(e, Message.Report.class, SceneKit.A));

    cluster.killGuard(SceneKit.A).runFor(SceneKit.millis(1_200)).startDaemon(SceneKit.A);

    cluster.runFor(SceneKit.seconds(2)).world().mail().pass();
    cluster.settle();
  }
}
