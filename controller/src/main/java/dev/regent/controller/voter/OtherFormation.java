package dev.regent.controller.voter;

import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import java.util.Optional;

/**
 * Handles a message from a voter or an agent whose ledger has another {@link FormationId}. The
 * sender belongs to a separately formed cluster, or {@code regent recover} has replaced one of the
 * two ledgers (L6, L9).
 */
final class OtherFormation {
  private OtherFormation() {}

  /**
   * Compares the sender's formation with this voter's own. The content of the message is never
   * acted on.
   */
  static void received(Turn turn, Envelope envelope) {
    FormationId theirs = envelope.formation().orElseThrow();
    FormationId ours = turn.replica().state().orElseThrow().formation();
    if (ours.supersedes(theirs)) {
      turn.note(
          Effect.Level.WARN,
          "refused a message from %s, which belongs to the cluster that regent recover replaced"
              .formatted(envelope.from()));
      Formation.introduceTo(turn, envelope.from());
    } else if (theirs.supersedes(ours) && !turn.setup().isWitness(envelope.from())) {
      giveUpVote(turn, envelope.from());
    } else {
      turn.note(
          Effect.Level.ERROR,
          "refused a message of another formation: from=%s theirs=%s ours=%s; check that both"
                  .formatted(envelope.from(), theirs, ours)
              + " nodes were set up together, or remove the other node's state directory");
    }
  }

  /**
   * Starts a new journal, with which this node has no vote. If several nodes of the replaced
   * cluster come back, they then cannot form a majority and choose a primary of their own (L9).
   */
  private static void giveUpVote(Turn turn, NodeId survivor) {
    turn.note(
        Effect.Level.ERROR,
        ("regent recover has replaced this cluster on %s, so this node is no longer a member. Its"
                + " data directory is kept. To add it again, run regent add-node --node %s there")
            .formatted(survivor, turn.setup().self()));
    turn.follow(Optional.empty(), turn.now());
    Replica replica = turn.replica();
    turn.persist(
        new JournalEvent.Created(
            replica.incarnation().orElseThrow().next(replica.acceptedRevision())));
  }
}
