package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/**
 * M3: a node loses its vote and gets it back. Earlier voter sets still count its old incarnation,
 * so it may vote again only with a new journal.
 */
public final class FormerVoter implements Directed {
  private static final String BY = "test";
  private static final NodeId D = new NodeId("d");

  @Override
  public void play() {
    WorldSettings settings = WorldSettings.usual(40).threeDataNodes().withSpares(List.of(D));
    Cluster cluster = Cluster.settled(settings).runFor(SceneKit.seconds(5));
    NodeId standby = cluster.standbys().getFirst();
    cluster.ask(new Command.AddNode(D, true, BY));
    cluster.until("the newcomer votes", SceneKit.seconds(60), () -> votes(cluster, D));

    cluster.ask(new Command.SetVote(standby, false, BY));
    cluster.until("it votes no more", SceneKit.seconds(20), () -> !votes(cluster, standby));
    cluster.ask(new Command.SetVote(standby, true, BY));
    cluster.until("it votes again", SceneKit.seconds(20), () -> votes(cluster, standby));
    cluster.settle();
  }

  private static boolean votes(Cluster cluster, NodeId node) {
    return cluster.node(node).disk().recovered().isVoter();
  }
}
