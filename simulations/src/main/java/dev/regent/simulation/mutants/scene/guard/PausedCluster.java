package dev.regent.simulation.mutants.scene.guard;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;

/** H6: during a pause, the lease is not renewed, but the guard lets the primary keep serving. */
public final class PausedCluster implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(45);
    Life server = cluster.world().server(SceneKit.A).life().orElseThrow();

    cluster.ask(new Command.Pause("test")).runFor(SceneKit.seconds(15));

    SceneKit.require(server.isRunning(), "it was not killed");
    SceneKit.require(
        cluster.world().now() - cluster.world().lastAcknowledged() < Nanos.SECOND, "it serves");
    cluster.ask(new Command.Resume("test")).runFor(SceneKit.seconds(1)).settle();
  }
}
