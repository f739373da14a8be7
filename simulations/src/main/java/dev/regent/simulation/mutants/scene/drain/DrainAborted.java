package dev.regent.simulation.mutants.scene.drain;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.steps.DrainSteps;
import dev.regent.simulation.world.WorldSettings;

/**
 * Z6: the switchover of a drain is aborted. Regent must not try it again by itself, which would
 * disconnect the clients a second time.
 */
public final class DrainAborted implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(63));
    cluster
        .ask(DrainSteps.drain(SceneKit.A))
        .until(
            "the switchover has begun",
            SceneKit.seconds(5),
            () -> cluster.state().phase() instanceof Phase.SwitchingOver);
    cluster.powerOff(SceneKit.B).expectPrimary(SceneKit.A, SceneKit.seconds(90));
    cluster.powerOn(SceneKit.B).settle().runFor(SceneKit.seconds(40));
    SceneKit.require(cluster.count(LedgerEvent.SwitchoverStarted.class) == 1, "one switchover");
    cluster.ask(DrainSteps.drain(SceneKit.A)).expectPrimary(SceneKit.B, SceneKit.seconds(10));
  }
}
