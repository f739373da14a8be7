package dev.regent.controller.ledger;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.report.NodeReport.Warning;
import dev.regent.protocol.state.VoterSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The role of a voter's {@link Replica} in the leader election. It is not persisted, because a
 * leader that restarts never continues its term (L1).
 */
public sealed interface Leadership {
  /**
   * The replica is not leading.
   *
   * @param leader the leader that was last heard, at {@code heardAt}
   * @param standFrom when the replica starts an election, unless it hears a leader first
   * @param restsUntil the earliest time at which it may start an election after transferring the
   *     leadership (R7)
   */
  record Following(
      Optional<NodeId> leader,
      Term term,
      MonotonicTime heardAt,
      MonotonicTime standFrom,
      MonotonicTime restsUntil)
      implements Leadership {

    /** Returns when the replica starts a pre-vote, unless it hears a leader first. */
    public MonotonicTime asksAt() {
      return standFrom.isBefore(restsUntil) ? restsUntil : standFrom;
    }
  }

  /** Returns until when this replica avoids leading, after it transferred the leadership (R7). */
  default MonotonicTime restsUntil() {
    return this instanceof Following following ? following.restsUntil() : MonotonicTime.ZERO;
  }

  /**
   * The replica holds a pre-vote: it asks whether a majority would vote for it, without persisting
   * anything (L8).
   */
  record Asking(Term term, List<Voter> willing, MonotonicTime until) implements Leadership {}

  /**
   * The replica stands for election. It has persisted its own vote and is collecting those of the
   * others. Each vote is a promise to accept no entry of a lower term (L1).
   */
  record Candidate(Term term, List<Message.Promise> promises, boolean handOver, MonotonicTime until)
      implements Leadership {}

  /**
   * The replica has won its term.
   *
   * @param committed the newest committed entry. Before this term's first commit, it is the entry
   *     that the leader adopted at its election: the highest one that its electors had accepted.
   * @param active whether {@code LeaderElected} is committed, so that decisions may follow (L3)
   * @param lastBeat when the leader last sent a heartbeat
   * @param contacts for each voter, the newest heartbeat that it answered
   */
  record Leading(
      Term term,
      Entry committed,
      boolean active,
      Optional<Pending> pending,
      MonotonicTime lastBeat,
      List<Contact> contacts)
      implements Leadership {

    /**
     * Returns the revision up to which the ledger is known to be committed (L6). Nothing is known
     * before this term's first commit, because the entry that the leader adopted at its election
     * (L3) may not have reached a majority.
     */
    public Revision known() {
      return active ? committed.revision() : Revision.NONE;
    }

    /** The entry that is being proposed, or else the committed one. */
    public Entry latest() {
      return pending.map(Pending::entry).orElse(committed);
    }

    public Leading beating(MonotonicTime now) {
      return new Leading(term, committed, active, pending, now, contacts);
    }

    public Leading proposing(Pending proposal) {
      return new Leading(term, committed, active, Optional.of(proposal), lastBeat, contacts);
    }

    public Leading committing(Entry entry) {
      return new Leading(term, entry, true, Optional.empty(), lastBeat, contacts);
    }

    public Leading hearing(Contact contact) {
      List<Contact> all = new ArrayList<>(contacts);
      all.removeIf(known -> known.voter().node().equals(contact.voter().node()));
      all.add(contact);
      return new Leading(term, committed, active, pending, lastBeat, List.copyOf(all));
    }

    public Optional<Contact> contact(NodeId node) {
      for (Contact known : contacts) {
        if (known.voter().node().equals(node)) {
          return Optional.of(known);
        }
      }
      return Optional.empty();
    }
  }

  /**
   * A voter that answered the heartbeat sent at {@code beatSentAt}, and had accepted the revision
   * {@code accepted} by then.
   *
   * @param warnings the problems that an operator should fix on that node
   * @param format the newest ledger format that the voter can read (M17)
   */
  record Contact(
      Voter voter,
      MonotonicTime beatSentAt,
      Revision accepted,
      List<Warning> warnings,
      int format) {}

  /**
   * A proposal that is waiting for acknowledgments.
   *
   * @param since when it was proposed. The leader stops if a majority has not acknowledged it
   *     within one election timeout (L8).
   * @param electorate the voters that decide it. For a change of voters, this is the old set (L6).
   * @param acks the voters that have acknowledged it. Each is counted once.
   */
  record Pending(Entry entry, VoterSet electorate, List<Voter> acks, MonotonicTime since) {
    public Pending acked(Voter voter) {
      List<Voter> all = new ArrayList<>(acks);
      all.add(voter);
      return new Pending(entry, electorate, List.copyOf(all), since);
    }

    public boolean isCommitted() {
      return electorate.isMajority(acks);
    }
  }
}
