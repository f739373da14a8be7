package dev.regent.simulation.mutants.scene.trust;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.controller.actor.transport.SenderRules;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.mutants.Directed;
import java.util.Optional;

/**
 * W4: a witness acknowledges an entry in the name of another voter, and acts as the leader of a
 * database cluster for which it is not a voter. Both messages must be refused.
 */
public final class ForgedSenders implements Directed {
  private static final NodeId A = new NodeId("a");
  private static final NodeId W = new NodeId("w");

  @Override
  public void play() {
    require(isAdmitted(W, "orders", accepted(W)), "a witness votes");
    require(!isAdmitted(W, "orders", accepted(A)), "a witness has no other node's vote");
    Message beat = new Message.Beat(Term.ZERO, Revision.NONE, 1, Optional.empty());
    require(isAdmitted(W, "orders", beat), "a witness can lead its database cluster");
    require(!isAdmitted(W, "billing", beat), "a witness cannot lead another database cluster");
  }

  private static Message accepted(NodeId voter) {
    return new Message.Accepted(Revision.NONE, new Voter(voter, new Incarnation(1), "machine"));
  }

  private static boolean isAdmitted(NodeId from, String database, Message message) {
    var envelope = new Envelope(new DatabaseName(database), Optional.empty(), from, A, message);
    return SenderRules.refusal(
            envelope, ForgedPoolerAddress.cluster(), Optional.empty(), MonotonicTime.ZERO)
        .isEmpty();
  }
}
