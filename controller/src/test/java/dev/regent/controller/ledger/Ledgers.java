package dev.regent.controller.ledger;

import dev.regent.controller.role.Given;
import dev.regent.controller.role.StateBuilder;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.VoterSet;
import java.util.List;
import java.util.Optional;

/** Replicas and entries for the ledger's tests. By default, a voter has accepted 3.17. */
final class Ledgers {
  private Ledgers() {}

  static Entry entry(Revision revision) {
    return entry(revision, Given.voters());
  }

  static Entry entry(Revision revision, VoterSet voters) {
    var state = Given.state(new Phase.Vacant());
    return new Entry(
        revision,
        Revision.NONE,
        new LedgerEvent.LeaderElected(Given.A),
        StateBuilder.from(state).voters(voters).build(),
        Given.WALL,
        Optional.empty(),
        Optional.empty());
  }

  static Replica voter(NodeId node) {
    return new Replica(
        node,
        Optional.of(Given.voter(node).incarnation()),
        new Term(3),
        Optional.of(Given.W),
        Optional.of(entry(Given.REVISION)),
        Optional.empty(),
        true);
  }

  /** Returns the node with a new journal, which these voters may or may not include. */
  static Replica learner(NodeId node, VoterSet voters) {
    return new Replica(
        node,
        Optional.of(Given.successor(node).incarnation()),
        Term.ZERO,
        Optional.empty(),
        Optional.of(entry(Given.REVISION, voters)),
        Optional.empty(),
        false);
  }

  static VoterSet withSuccessor(NodeId node) {
    return Given.voters().replaced(Given.successor(node), Given.REVISION);
  }

  static Replica after(Replica replica, List<JournalEvent> events) {
    Replica next = replica;
    for (JournalEvent event : events) {
      next = next.apply(event);
    }
    return next;
  }

  static Message.Promise promise(Voter voter, Entry accepted) {
    return new Message.Promise(
        new Term(9),
        voter,
        Optional.of(accepted),
        new SlotReport(
            Optional.empty(),
            true,
            0,
            Optional.empty(),
            0,
            true,
            Optional.empty(),
            Optional.empty()));
  }
}
