package dev.regent.simulation.mutants.scene.lease;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/** V2, V6: a primary does not learn that it was revoked, and keeps asking for its lease. */
public final class RevokedToken implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(12);
    cluster
        .world()
        .mail()
        .keep(
            sent -> sent.to().equals(SceneKit.A) && !(sent.message() instanceof Message.LeaseAck));

    cluster.ask(new Command.Failover(Optional.of(SceneKit.B), false, "test"));

    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(10));
    cluster.world().mail().pass();
    cluster.settle();
  }
}
