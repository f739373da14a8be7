package dev.regent.simulation.mutants.scene.voters;

import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;

/**
 * L8: a voter that hears its leader is asked whether it would promise a higher term, and must say
 * no.
 */
public final class ShieldedVoter implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(34);
    Entry entry = cluster.node(SceneKit.A).disk().recovered().accepted().orElseThrow();
    Term higher = cluster.node(SceneKit.A).disk().recovered().promised().next();
    cluster.world().mail().keep(e -> SceneKit.is(e, Message.PreVoteReply.class, SceneKit.A));

    SceneKit.arrives(
        cluster, SceneKit.B, SceneKit.A, new Message.PreVote(higher, entry.revision()));

    cluster.runFor(SceneKit.millis(100));
    SceneKit.require(
        cluster.world().mail().kept().stream()
            .map(Envelope::message)
            .map(Message.PreVoteReply.class::cast)
            .noneMatch(Message.PreVoteReply::granted),
        "a living leader shields it");
    cluster.world().mail().pass();
    cluster.settle();
  }
}
