package dev.regent.simulation.mutants.scene.keeper;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * G3: the last renewal requests of a primary that has crashed are replayed to the keepers. They
 * must not keep its lease alive.
 */
public final class ReplayedRequests implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.renewing(68).runFor(SceneKit.seconds(5)).powerOff(SceneKit.A);
    for (int second = 0; second < 8; second++) {
      cluster.node(SceneKit.B).keeper().replayLastRequest();
      cluster.node(SceneKit.W).keeper().replayLastRequest();
      cluster.runFor(SceneKit.seconds(1));
    }
    SceneKit.require(cluster.isServing(SceneKit.B), "b has taken over during the replays");
  }
}
