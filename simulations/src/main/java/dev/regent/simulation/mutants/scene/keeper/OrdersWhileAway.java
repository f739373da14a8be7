package dev.regent.simulation.mutants.scene.keeper;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/** G1, G7: a switchover and a pause are ordered while the primary's daemon is down. */
public final class OrdersWhileAway implements Directed {
  @Override
  public void play() {

    Cluster cluster = SceneKit.renewing(68).killDaemon(SceneKit.A).runFor(SceneKit.seconds(4));
    cluster
        .ask(new Command.Switchover(Optional.of(SceneKit.B), false, "test"))
        .runFor(SceneKit.seconds(1));
    SceneKit.require(cluster.isServing(SceneKit.A), "the switchover is refused");
    cluster.ask(new Command.Pause("test")).runFor(SceneKit.seconds(20));
    SceneKit.require(cluster.state().phase() instanceof Phase.Paused, "the pause is committed");
    SceneKit.require(cluster.world().server(SceneKit.A).isOpenPrimary(), "a still serves");
    cluster.startDaemon(SceneKit.A).runFor(SceneKit.seconds(10));
    cluster.ask(new Command.Resume("test")).expectPrimary(SceneKit.A, SceneKit.seconds(10));
  }
}
