package dev.regent.simulation.mutants.scene.lease;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/**
 * V1, V3, V5: the nodes get a configuration file with another TTL one by one. Voters and holder
 * must keep using the TTL with which the cluster was formed. Otherwise, there would be a second
 * holder as soon as the first is cut off.
 */
public final class OtherTtl implements Directed {
  @Override
  public void play() {
    shorterAtTheVoters();
    shorterAfterTheCut();
    longerAtTheHolder();
  }

  private static void shorterAtTheVoters() {
    Cluster cluster = SceneKit.usual(41);
    for (NodeId node : List.of(SceneKit.W, SceneKit.B)) {
      restart(cluster, node, Profile.FAST);
      cluster.runFor(SceneKit.seconds(6));
    }
    cluster.isolate(SceneKit.A).expectPrimary(SceneKit.B, SceneKit.seconds(15));
    cluster.heal().settle();
  }

  private static void shorterAfterTheCut() {
    Cluster cluster = SceneKit.usual(42);
    cluster.isolate(SceneKit.A);
    restart(cluster, SceneKit.W, Profile.FAST);
    restart(cluster, SceneKit.B, Profile.FAST);
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(15));
    cluster.heal().settle();
  }

  private static void longerAtTheHolder() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(43).with(Profile.FAST));
    restart(cluster, cluster.primary(), Profile.DEFAULT);
    cluster.runFor(SceneKit.seconds(6));
    NodeId old = cluster.primary();
    cluster.isolate(old).expectPrimaryOtherThan(old, SceneKit.seconds(15));
    cluster.heal().settle();
  }

  static void restart(Cluster cluster, NodeId node, Profile profile) {
    cluster.killDaemon(node);
    cluster.node(node).configuration().setTimings(profile);
    cluster.startDaemon(node);
  }
}
