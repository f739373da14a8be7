package dev.regent.simulation.mutants.scene.ledger;

import dev.regent.protocol.Revision;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Optional;

/**
 * L6: a node loses its journal, and the leader proposes the {@code VoterReplaced} entry that makes
 * it a voter again. The entry reaches only that node itself. The node's ack must not count toward
 * the majority, and the node must not vote before the entry is committed (trace T9).
 */
public final class NewcomerDecides implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(31);
    cluster.world().mail().keep(NewcomerDecides::isReplacementForOthers);
    cluster.loseJournal(SceneKit.B).runFor(SceneKit.seconds(5)).powerOn(SceneKit.B);
    SceneKit.step(cluster, SceneKit.seconds(20), () -> replacement(cluster).isPresent());

    Revision revision = replacement(cluster).orElseThrow().revision();
    Voter newcomer = cluster.node(SceneKit.B).disk().recovered().signature();
    SceneKit.arrives(cluster, SceneKit.B, SceneKit.W, new Message.Accepted(revision, newcomer));
    cluster.runFor(SceneKit.millis(700));

    SceneKit.require(!cluster.node(SceneKit.B).disk().recovered().isVoter(), "it is a learner");
    cluster.world().mail().pass();
    cluster.runFor(SceneKit.seconds(1)).settle();
  }

  private static boolean isReplacementForOthers(Envelope envelope) {
    return envelope.to().equals(SceneKit.A)
        && envelope.message() instanceof Message.Accept accept
        && accept.entry().event() instanceof LedgerEvent.VoterReplaced;
  }

  private static Optional<Entry> replacement(Cluster cluster) {
    return cluster
        .node(SceneKit.B)
        .disk()
        .recovered()
        .accepted()
        .filter(entry -> entry.event() instanceof LedgerEvent.VoterReplaced);
  }
}
