package dev.regent.simulation.mutants.scene.sync;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.List;
import java.util.Optional;

/**
 * M12: a standby that lacks synchronously committed rows must not take over, even after a change to
 * performance mode.
 */
public final class PerformanceAfterAPromise implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.three(31);
    cluster.world().sim().network().link(SceneKit.A, SceneKit.C).cutStreams(true);
    SceneKit.step(
        cluster,
        SceneKit.seconds(20),
        () -> cluster.state().sync().members().equals(List.of(SceneKit.B)));
    cluster.ask(
        new Command.SetMode(Optional.of(ProtectionMode.PERFORMANCE), Optional.empty(), "test"));
    SceneKit.step(
        cluster, SceneKit.seconds(5), () -> cluster.state().mode() == ProtectionMode.PERFORMANCE);

    cluster.node(SceneKit.B).freezePostgres(true);
    cluster.powerOff(SceneKit.A).runFor(SceneKit.seconds(20));

    cluster.node(SceneKit.B).freezePostgres(false);
    cluster.heal().powerOn(SceneKit.A).settle();
  }
}
