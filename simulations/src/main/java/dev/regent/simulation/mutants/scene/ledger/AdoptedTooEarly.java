package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L3: a new leader takes over the newest ledger entry that it learns of in its election, even if
 * only one voter has stored that entry. No node may act on the entry until the leader has committed
 * it under its own term. Here that commit never succeeds, and the entry is discarded after the only
 * voter that has it is powered off.
 */
public final class AdoptedTooEarly implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(62);
    cluster.world().mail().keep(AdoptedTooEarly::isKept);
    cluster.ask(new Command.Pause("test"));
    SceneKit.step(cluster, SceneKit.seconds(5), () -> isAcceptedByTheWitness(cluster));
    long terms = term(cluster);

    cluster.killDaemon(SceneKit.W).startDaemon(SceneKit.W);
    cluster.until("the next leader", SceneKit.seconds(10), () -> term(cluster) > terms);
    cluster.runFor(SceneKit.seconds(2));

    cluster.powerOff(SceneKit.W).world().mail().pass();
    cluster.forLonger(cluster.thanElection());
    SceneKit.require(cluster.count(LedgerEvent.Paused.class) == 0, "nothing was ever paused");
    cluster.powerOn(SceneKit.W).settle();
  }

  /**
   * Matches the messages to hold back. These are all requests to store an entry (Accept), so that
   * no entry is committed, and the promises between the data nodes, so that no candidate wins an
   * election without the witness.
   */
  private static boolean isKept(Envelope envelope) {
    boolean fromADataNodeToTheOther =
        !envelope.from().equals(SceneKit.W) && !envelope.to().equals(SceneKit.W);
    return envelope.message() instanceof Message.Accept
        || (envelope.message() instanceof Message.Promise && fromADataNodeToTheOther);
  }

  private static boolean isAcceptedByTheWitness(Cluster cluster) {
    return cluster
        .node(SceneKit.W)
        .disk()
        .recovered()
        .accepted()
        .filter(entry -> entry.event() instanceof LedgerEvent.Paused)
        .isPresent();
  }

  /** Returns the highest term that a data node has promised. */
  private static long term(Cluster cluster) {
    return Math.max(promised(cluster, SceneKit.A), promised(cluster, SceneKit.B));
  }

  private static long promised(Cluster cluster, NodeId node) {
    return cluster.node(node).disk().recovered().promised().number();
  }
}
