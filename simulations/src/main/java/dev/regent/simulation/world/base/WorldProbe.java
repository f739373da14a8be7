package dev.regent.simulation.world.base;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.permit.Extension;
import java.util.BitSet;

/** Receives the events of a simulated world, so that checks can judge them. */
public interface WorldProbe {
  /** A check has found that an invariant does not hold. */
  final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public Violation(String message) {
      super(message);
    }
  }

  /**
   * A voter is about to process an input, using the current time of its clock. Its new state is
   * reported through {@link #voter}, which may be later because of a journal write.
   */
  default void deciding(NodeId node) {}

  /** A voter has processed an input and stored the resulting events, and now has this state. */
  default void voter(NodeId node, VoterState state) {}

  /** A keeper has extended its voter's grant, and is about to acknowledge that (G1). */
  default void extended(NodeId node, Extension extension) {}

  /** A leader has announced that the ledger is committed up to this revision. */
  default void claimed(NodeId leader, Revision committed) {}

  /** A voter has written this event to its disk. */
  default void stored(NodeId node, JournalEvent event) {}

  /** An agent obeys an Instruction of this revision in this session (L5). */
  default void obeyed(Session session, Revision revision) {}

  /** A guard sends the promote signal (H3). */
  default void signalled(Session session, Token token) {}

  /** A server left recovery onto this timeline, with these rows. */
  default void promoted(NodeId node, TimelineId timeline, BitSet rows) {}

  /** A server has acknowledged the commit of this row to its client. */
  default void acknowledged(NodeId node, TimelineId timeline, int row) {}

  /** A process has sent this message, which the network may still lose. */
  default void sent(Envelope envelope) {}

  /** A data directory is deleted for good (D1). */
  default void deleted(NodeId node) {}

  /** A job has begun that overwrites a data directory before its replacement exists (D1). */
  default void overwritten(NodeId node) {}

  /** A client of a primary read these rows. */
  default void read(NodeId node, BitSet rows) {}

  /** A data directory or a state directory has gone back to a snapshot. */
  default void rolledBack(NodeId node) {}

  /** A server was promoted by hand, and has acknowledged these rows without Regent. */
  default void promotedByHand(NodeId node, BitSet rows) {}

  /** A node is about to give up these rows, which the primary lacks, without an operator (A2). */
  default void discarding(NodeId node, BitSet rows) {}

  /** An operator has accepted a loss in a command that the ledger does not record as such. */
  default void lossAccepted() {}
}
