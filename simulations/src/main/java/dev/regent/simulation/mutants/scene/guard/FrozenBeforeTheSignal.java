package dev.regent.simulation.mutants.scene.guard;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * H3: the machine freezes for longer than its lease, after the guard has accepted a request to
 * promote PostgreSQL and before it sends the promotion signal. When the machine wakes up, the guard
 * must check its deadline again and not promote (trace T7 in docs/internals/safety.md).
 */
public final class FrozenBeforeTheSignal implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(17);
    cluster.powerOff(SceneKit.A);
    SceneKit.step(
        cluster,
        SceneKit.seconds(15),
        () -> cluster.node(SceneKit.B).guard().orElseThrow().state().work().promoting());

    cluster.freeze(SceneKit.B).runFor(SceneKit.seconds(6)).wake(SceneKit.B);

    cluster.runFor(SceneKit.seconds(1)).powerOn(SceneKit.A).settle();
  }
}
