package dev.regent.simulation.mutants.scene;

import dev.regent.protocol.Command;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import java.util.List;
import java.util.Optional;

/** M12: a standby that lacks what was promised takes over in no mode, also not in performance. */
public final class PerformanceAfterAPromise implements Directed {
  @Override
  public void play() {
    Cluster cluster = Stage.three(31);
    cluster.world().sim().network().link(Stage.A, Stage.C).cutStreams(true);
    Stage.step(
        cluster,
        Stage.seconds(20),
        () -> cluster.state().sync().members().equals(List.of(Stage.B)));
    cluster.ask(
        new Command.SetMode(Optional.of(ProtectionMode.PERFORMANCE), Optional.empty(), "test"));
    Stage.step(
        cluster, Stage.seconds(5), () -> cluster.state().mode() == ProtectionMode.PERFORMANCE);

    cluster.node(Stage.B).freezePostgres(true);
    cluster.powerOff(Stage.A).runFor(Stage.seconds(20));

    cluster.node(Stage.B).freezePostgres(false);
    cluster.heal().powerOn(Stage.A).settle();
  }
}
