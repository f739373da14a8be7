package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.service.health.core.SpaceReading;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import java.util.Optional;

/**
 * F3, F5: a file that does not belong to PostgreSQL fills the primary's volume. Regent switches
 * over only once the cluster is no longer paused and the standby has enough free space.
 */
public final class ForeignFile implements Directed {
  @Override
  public void play() {
    WatchedCluster watched = new WatchedCluster();
    watched.rest(1);
    watched.cluster.ask(new Command.Pause("ann")).runFor(seconds(2));
    watched.a.other = watched.a.free();
    watched.b.other = watched.b.free() - 900;
    watched.rest(3);
    require(!watched.a.isStopped(), "a pause suspends protective actions");
    watched.cluster.ask(new Command.Resume("ann")).settle();
    watched.rest(5);
    require(watched.a.isStopped() && watched.switchovers() == 0, "a crowded standby is no target");
    watched.b.other = 0;
    watched.rest(10);
    require(watched.cluster.isServing(B), "the standby takes over");
    watched.a.other = 0;
    watched.rest(3);
    require(watched.a.reserve == SpaceReading.Reserve.ALLOCATED, "the reserve is restored");
    watched
        .cluster
        .settle()
        .ask(new Command.Switchover(Optional.of(A), false, "ann"))
        .expectPrimary(A, seconds(10))
        .settle();
    watched.a.other = watched.a.free();
    watched.rest(5);
    require(watched.switchovers() == 2, "Regent switches over only once");
    watched.cluster.requireNothingLost();
  }
}
