package dev.regent.simulation.mutants.scene.voters;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;

/**
 * L6: a voter loses its power and its journal at some point of the cluster's formation, while
 * messages of the earlier attempt to form it are still in transit (traces T18, T23).
 */
public final class InterruptedFormation implements Directed {
  @Override
  public void play() {
    for (int millis = 0; millis < 40; millis++) {
      Cluster cluster = Cluster.of(WorldSettings.usual(100 + millis));
      cluster.runFor(SceneKit.millis(millis)).powerOff(SceneKit.B);
      if (!cluster.node(SceneKit.B).disk().recovered().isFormed()) {
        cluster.loseJournal(SceneKit.B);
      }
      cluster.runFor(SceneKit.millis(300)).powerOn(SceneKit.B);
      cluster.until("all vote", SceneKit.seconds(30), () -> allVote(cluster));
    }
  }

  private static boolean allVote(Cluster cluster) {
    return cluster.world().nodes().stream().allMatch(node -> node.disk().recovered().isVoter());
  }
}
