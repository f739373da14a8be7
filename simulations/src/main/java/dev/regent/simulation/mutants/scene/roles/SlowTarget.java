package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/** R3: the target of a switchover does not get the last WAL, so the switchover is aborted. */
public final class SlowTarget implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(27);
    cluster.ask(new Command.Switchover(Optional.of(SceneKit.B), false, "test"));
    SceneKit.step(
        cluster, SceneKit.seconds(2), () -> cluster.state().phase() instanceof Phase.SwitchingOver);
    cluster.world().sim().network().link(SceneKit.A, SceneKit.B).cutStreams(true);

    cluster.runFor(SceneKit.seconds(30));

    SceneKit.require(cluster.count(LedgerEvent.SwitchoverAborted.class) == 1, "it is aborted");
    cluster.heal().settle();
  }
}
