package dev.regent.simulation.mutants.scene.health;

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
import dev.regent.simulation.world.postgres.ByHand;
import java.util.Optional;

/**
 * Q3, Q5: a standby with a damaged page is promoted only when the primary's machine is lost.
 * Afterward, no node may be reinitialized from it.
 */
public final class DamagedStandby implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(61);
    new ByHand(cluster.world().server(B)).damagePage();
    cluster
        .runFor(seconds(2))
        .ask(new Command.Switchover(Optional.of(B), false, "ann"))
        .runFor(seconds(5));
    require(cluster.isServing(A), "the switchover is refused");
    cluster.killPostmaster(A, false).runFor(seconds(1)).expectPrimary(A, seconds(15)).settle();
    cluster.powerOff(A).expectPrimary(B, seconds(30)).powerOn(A).settle();
    cluster
        .ask(new Command.RunTask(Optional.of(A), NodeTask.Kind.COPY, Optional.empty(), "ann"))
        .runFor(seconds(3));
    require(cluster.count(LedgerEvent.TaskOrdered.class) == 0, "the sound copy stays");
  }
}
