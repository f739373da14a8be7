package dev.regent.simulation.mutants.scene.keeper;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/** G1, G2: an operator revokes a primary whose guard keeps asking the keepers for extensions. */
public final class RevokedWhileAway implements Directed {
  @Override
  public void play() {

    Cluster cluster = SceneKit.renewing(62).killDaemon(SceneKit.A).runFor(SceneKit.seconds(10));
    cluster.ask(new Command.Failover(Optional.of(SceneKit.B), false, "test"));
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(6)).startDaemon(SceneKit.A).settle();
  }
}
