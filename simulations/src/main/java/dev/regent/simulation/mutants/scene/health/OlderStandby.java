package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.ByHand;
import java.util.Optional;

/** A5: a standby with an older release is promoted only when the primary's machine is lost. */
public final class OlderStandby implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(64);
    new ByHand(cluster.world().server(B)).runOlderRelease();
    cluster
        .runFor(seconds(2))
        .ask(new Command.Switchover(Optional.of(B), false, "ann"))
        .runFor(seconds(5));
    require(cluster.isServing(A), "the switchover is refused");
    cluster.killPostmaster(A, false).runFor(seconds(1)).expectPrimary(A, seconds(15)).settle();
    require(cluster.count(LedgerEvent.PrimaryRevoked.class) == 0, "the primary restarts in place");
    cluster
        .isolate(A)
        .until(
            "a is revoked", seconds(15), () -> cluster.count(LedgerEvent.PrimaryRevoked.class) > 0)
        .heal()
        .runFor(seconds(5))
        .expectPrimary(A, seconds(30))
        .settle();
    cluster.powerOff(A).expectPrimary(B, seconds(30)).requireNothingLost();
  }
}
