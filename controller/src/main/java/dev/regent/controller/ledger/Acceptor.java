package dev.regent.controller.ledger;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.state.VoterSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides how a voter answers a candidate or a leader (L1, L2). It also decides for a learner,
 * which stores entries but does not vote yet (L6).
 *
 * <p>This is the acceptor of Lamport's "Paxos Made Simple", section 2.2, with the whole state as
 * the value. A candidate for the leadership sends a Prepare, which asks the voter to promise that
 * it will accept no entry of a lower term. A leader sends an Accept, which asks the voter to store
 * an entry.
 */
public final class Acceptor {
  private Acceptor() {}

  /** A voter's answer to a Prepare. */
  public sealed interface PrepareVerdict {
    /** The voter persists these events and then promises. A repeated promise has no events. */
    record Promise(List<JournalEvent> persist) implements PrepareVerdict {}

    /**
     * The voter has made a conflicting promise, or ({@code shielded}) it still hears from a live
     * leader and so supports no other candidate (L8).
     */
    record Refuse(boolean shielded) implements PrepareVerdict {}

    /** The voter is a learner and does not answer (L6). */
    record Ignore() implements PrepareVerdict {}
  }

  /**
   * Decides whether to promise {@code term} to {@code candidate} (L1, L8).
   *
   * @param shielded whether a leader was heard within the election timeout and has not asked for a
   *     transfer of the leadership
   */
  public static PrepareVerdict prepare(
      Replica replica, Term term, NodeId candidate, boolean shielded) {
    if (!replica.isElector()) {
      return new PrepareVerdict.Ignore();
    }
    boolean repeats =
        term.equals(replica.promised())
            && replica.promisedTo().filter(candidate::equals).isPresent();
    if (repeats) {
      return new PrepareVerdict.Promise(List.of());
    }
    if (!term.isAbove(replica.promised())) {
      return new PrepareVerdict.Refuse(false);
    }
    if (shielded) {
      return new PrepareVerdict.Refuse(true);
    }
    return new PrepareVerdict.Promise(List.of(new JournalEvent.PromiseMade(term, candidate)));
  }

  /** A voter's answer to an Accept. */
  public sealed interface AcceptVerdict {
    /**
     * The replica persists these events, and then acknowledges the entry unless it is still a
     * learner.
     */
    record Store(List<JournalEvent> persist) implements AcceptVerdict {}

    /** The entry was accepted earlier, so the voter acknowledges it again. */
    record Again() implements AcceptVerdict {}

    /** The voter has made a higher promise or accepted a higher entry. */
    record Refuse() implements AcceptVerdict {}

    /** The voter has different content at this revision. This is a bug, so the voter must stop. */
    record Conflict(Revision revision) implements AcceptVerdict {}
  }

  /** Decides whether to store {@code entry} (L2). */
  public static AcceptVerdict accept(Replica replica, Entry entry) {
    Revision accepted = replica.acceptedRevision();
    if (replica.isFormed() && entry.revision().equals(accepted)) {
      return entry.isSameAs(replica.accepted().get())
          ? new AcceptVerdict.Again()
          : new AcceptVerdict.Conflict(accepted);
    }
    boolean promisedHigher = replica.promised().isAbove(entry.revision().term());
    if (promisedHigher || !entry.revision().isAbove(accepted)) {
      return new AcceptVerdict.Refuse();
    }
    List<JournalEvent> persist = new ArrayList<>();
    persist.add(new JournalEvent.EntryAccepted(entry));
    if (!replica.admitted() && isFounder(replica, entry.state().voters())) {
      persist.add(new JournalEvent.Admitted());
    }
    return new AcceptVerdict.Store(List.copyOf(persist));
  }

  /**
   * Returns whether the first ledger entry names this replica as a voter. Such a replica votes from
   * the start (L6).
   */
  private static boolean isFounder(Replica replica, VoterSet voters) {
    return replica.incarnation().isPresent()
        && voters.since().term().equals(Term.ZERO)
        && voters.names(replica.signature());
  }

  /**
   * Returns whether this learner becomes a voter when the leader announces {@code committed} as its
   * newest committed revision (L6). The learner's latest entry must name it as a voter. That entry
   * must also be known to be committed: it is from the same term as {@code committed}, and not
   * above it.
   */
  public static boolean isAdmittedBy(Replica replica, Revision committed) {
    return !replica.admitted() && replica.isNamed() && isCommitted(replica, committed);
  }

  /**
   * Returns whether this replica gave up its vote and is now to vote again (M3). It must then start
   * a new journal, because an older voter set may still count its previous incarnation.
   */
  public static boolean mustStartNewJournal(Replica replica, Revision committed) {
    return replica.hasLeft()
        && replica
            .state()
            .flatMap(state -> state.member(replica.self()))
            .filter(Member::votes)
            .isPresent()
        && isCommitted(replica, committed);
  }

  private static boolean isCommitted(Replica replica, Revision committed) {
    Revision accepted = replica.acceptedRevision();
    return accepted.term().equals(committed.term()) && !accepted.isAbove(committed);
  }
}
