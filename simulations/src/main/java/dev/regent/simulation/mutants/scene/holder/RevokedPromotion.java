package dev.regent.simulation.mutants.scene.holder;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * V4: a node's grant of the primary role is revoked while its server is being promoted. The server
 * still looks like a standby but may become writable at any moment, so the lease must not be
 * released until the promotion has ended.
 */
public final class RevokedPromotion implements Directed {
  @Override
  public void play() {
    for (int millis = 0; millis < 60; millis += 5) {
      revoked(millis);
    }
  }

  private static void revoked(int millis) {
    Cluster cluster = SceneKit.usual(43 + millis);
    cluster.powerOff(SceneKit.A);
    SceneKit.step(
        cluster,
        SceneKit.seconds(15),
        () -> cluster.node(SceneKit.B).guard().orElseThrow().state().work().promoting());

    cluster.runFor(SceneKit.millis(millis));
    cluster.ask(new Command.Failover(Optional.empty(), true, "test"));

    cluster.runFor(SceneKit.seconds(1));
  }
}
