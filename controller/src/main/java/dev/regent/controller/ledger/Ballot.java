package dev.regent.controller.ledger;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.state.StateChange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Counts the promises that a candidate for the leadership has received, and builds a leader's
 * proposals (L3). A promise is a vote in an election: the voter will accept no entry of a lower
 * term than the candidate's.
 */
public final class Ballot {
  private static final int TURNS_KEPT = 6;

  private Ballot() {}

  /** The result of counting the promises received so far. */
  public sealed interface Count {
    /** The candidate has no majority yet. */
    record Pending() implements Count {}

    /**
     * The candidate has won, and must continue from the {@code adopted} entry, which is the highest
     * entry that any of the promising voters had accepted.
     */
    record Won(Entry adopted) implements Count {}
  }

  /**
   * Decides whether the promises form a majority (L3). Each promise carries its voter's last
   * accepted entry, and the highest of those entries supplies the voter set. A promise counts only
   * if that set names the journal from which it came, identified by its incarnation number.
   */
  public static Count count(List<Message.Promise> promises) {
    Optional<Entry> highest =
        promises.stream()
            .flatMap(promise -> promise.accepted().stream())
            .max(Comparator.comparing(Entry::revision));
    if (highest.isEmpty()) {
      return new Count.Pending();
    }
    List<Voter> voters = promises.stream().map(Message.Promise::voter).toList();
    return highest.get().state().voters().isMajority(voters)
        ? new Count.Won(highest.get())
        : new Count.Pending();
  }

  /** Builds the entry that follows {@code before} and carries {@code event}, in the given term. */
  public static Entry propose(Entry before, Term term, LedgerEvent event, Instant wall) {
    Revision revision = before.revision().nextIn(term);
    return new Entry(
        revision,
        before.revision(),
        event,
        StateChange.apply(before.state(), revision, event),
        wall,
        event instanceof LedgerEvent.LeaderElected ? turning(before) : before.turns(),
        before.receipts());
  }

  /**
   * Returns the list of the revisions from which the latest leaders continued the ledger (see
   * {@link Entry#turns}), extended by that of {@code before}. A voter that returns after a few
   * elections can see from this list that a leader continued from before an entry that was
   * committed, which means that the others have lost that entry (see {@link Entry#omits}). Only the
   * last few revisions are kept.
   */
  private static Optional<List<Revision>> turning(Entry before) {
    List<Revision> turns = new ArrayList<>(before.turns().orElse(List.of()));
    turns.add(before.revision());
    return Optional.of(
        List.copyOf(turns.subList(Math.max(0, turns.size() - TURNS_KEPT), turns.size())));
  }

  /**
   * Starts tracking the acknowledgments of a proposal. The old voter set decides a change of
   * voters, so the new voter's own acknowledgment does not count (L6).
   */
  public static Leadership.Pending track(Entry before, Entry proposal, MonotonicTime now) {
    return new Leadership.Pending(proposal, before.state().voters(), List.of(), now);
  }
}
