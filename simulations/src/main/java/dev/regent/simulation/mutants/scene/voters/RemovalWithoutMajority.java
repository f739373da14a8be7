package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/**
 * M1: the entry that removes one of four voters is stored by only two of the three remaining ones.
 * These two are a majority of the new set but not of the old one, so they cannot commit it.
 */
public final class RemovalWithoutMajority implements Directed {
  private static final String BY = "test";
  private static final NodeId D = new NodeId("d");

  @Override
  public void play() {
    WorldSettings settings = WorldSettings.usual(40).threeDataNodes().withSpares(List.of(D));
    Cluster cluster = Cluster.settled(settings).runFor(SceneKit.seconds(5));
    cluster.ask(new Command.AddNode(D, true, BY));
    cluster.until(
        "d votes", SceneKit.seconds(60), () -> cluster.count(LedgerEvent.VotersSettled.class) > 0);
    cluster.settle();
    List<NodeId> unreached =
        cluster.standbys().stream()
            .filter(node -> !node.equals(cluster.leader()))
            .limit(2)
            .toList();
    cluster.world().mail().keep(sent -> isRemoval(sent) && unreached.contains(sent.to()));

    cluster.ask(new Command.SetVote(unreached.getFirst(), false, BY));
    SceneKit.step(cluster, SceneKit.seconds(40), () -> !cluster.world().mail().kept().isEmpty());
    cluster.runFor(SceneKit.millis(300));

    SceneKit.require(!isRemoved(cluster), "the removal waits for a third voter");
    cluster.world().mail().pass();
    cluster.until("the removal is committed", SceneKit.seconds(20), () -> isRemoved(cluster));
  }

  private static boolean isRemoval(Envelope envelope) {
    return envelope.message() instanceof Message.Accept accept
        && accept.entry().event() instanceof LedgerEvent.VoterRemoved;
  }

  private static boolean isRemoved(Cluster cluster) {
    return cluster.count(LedgerEvent.VoterRemoved.class) > 0;
  }
}
