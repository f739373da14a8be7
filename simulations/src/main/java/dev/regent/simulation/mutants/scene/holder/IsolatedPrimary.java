package dev.regent.simulation.mutants.scene.holder;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/** H2: the daemon of an isolated primary fences it before the guard has to. */
public final class IsolatedPrimary implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(15);

    cluster.isolate(SceneKit.A).runFor(SceneKit.seconds(6));

    SceneKit.require(!cluster.world().server(SceneKit.A).isWritable(), "it is fenced");
    SceneKit.require(
        !cluster.node(SceneKit.A).guard().orElseThrow().state().rights().fired(),
        "its guard had nothing to kill");
    cluster.heal().settle();
  }
}
