package dev.regent.simulation.mutants.scene.drain;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.steps.DrainSteps;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;
import java.util.Optional;

/**
 * Z6: in protection mode, a drained standby becomes synchronous while the other standby is lost. It
 * is promoted when it is the only candidate, and switches over to another node as soon as it can.
 */
public final class DrainedLastResort implements Directed {
  @Override
  public void play() {
    Cluster cluster =
        Cluster.settled(
            WorldSettings.usual(62)
                .withNodes(
                    List.of(SceneKit.A, SceneKit.B, SceneKit.C),
                    List.of(new NodeId("v"), new NodeId("w"))));
    cluster.ask(
        new Command.SetMode(Optional.of(ProtectionMode.PROTECTION), Optional.empty(), "ann"));
    cluster.settle().ask(DrainSteps.drain(SceneKit.C)).runFor(SceneKit.seconds(5));
    SceneKit.require(!cluster.state().countsOn(SceneKit.C), "c has left S");

    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(15)).expectService(SceneKit.seconds(1));
    cluster.powerOff(SceneKit.A).expectPrimary(SceneKit.C, SceneKit.seconds(15));

    cluster.powerOn(SceneKit.A).powerOn(SceneKit.B);
    cluster.expectPrimaryOtherThan(SceneKit.C, SceneKit.seconds(60));
    cluster.runFor(SceneKit.seconds(20)).expectService(SceneKit.seconds(1));
    SceneKit.require(!cluster.state().countsOn(SceneKit.C), "c has left S again");
    cluster.requireNothingLost();
  }
}
