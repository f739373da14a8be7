package dev.regent.simulation.mutants.scene.postgres;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.NodeTask;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * D1, S2: the synchronous standby is reinitialized in place, which deletes its data directory
 * before the base backup begins. During the base backup, the standby reboots and the primary is
 * lost. The standby must not be promoted, even if an operator accepts the loss of data.
 */
public final class ReplacedInPlace implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(61);
    cluster
        .runFor(seconds(2))
        .ask(
            new Command.RunTask(
                Optional.of(B), NodeTask.Kind.COPY_IN_PLACE, Optional.empty(), "ann"));
    SceneKit.step(
        cluster, seconds(10), () -> cluster.world().server(B).facts().rowsHere().isEmpty());
    long grants = cluster.count(LedgerEvent.PrimaryGranted.class);

    cluster.powerOff(A).powerOff(B).runFor(seconds(1)).powerOn(B).runFor(seconds(20));
    cluster.ask(new Command.Failover(Optional.of(B), true, "ann")).runFor(seconds(10));
    require(cluster.count(LedgerEvent.PrimaryGranted.class) == grants, "b is no candidate");

    cluster.powerOn(A).settle();
    require(cluster.count(LedgerEvent.TaskEnded.class) == 1, "the copy is completed");
    cluster.requireNothingLost();
  }
}
