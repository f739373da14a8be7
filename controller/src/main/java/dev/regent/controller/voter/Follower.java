package dev.regent.controller.voter;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Acceptor;
import dev.regent.controller.ledger.Leadership;
import dev.regent.protocol.Format;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Invariants;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.Abridgement;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Handles the messages that a voter receives from a leader (L2, L4, L6). */
final class Follower {
  private Follower() {}

  /**
   * Handles an Accept, with which the leader asks this voter to store an entry. If the entry omits
   * large PostgreSQL settings that this voter does not have, it is not stored, and the leader is
   * asked for the full entry (M18).
   */
  static void accept(Turn turn, NodeId from, Message.Accept accept) {
    Abridgement.restore(accept.entry(), turn.replica().settings())
        .ifPresentOrElse(
            entry -> accept(turn, from, entry),
            () -> turn.send(from, new Message.EntryWanted(accept.entry().revision())));
  }

  private static void accept(Turn turn, NodeId from, Entry entry) {
    Acceptor.AcceptVerdict verdict = Acceptor.accept(turn.replica(), entry);
    switch (verdict) {
      case Acceptor.AcceptVerdict.Store store -> {
        store.persist().forEach(turn::persist);
        heard(turn, from, entry.revision().term());
        ack(turn, from, entry);
      }
      case Acceptor.AcceptVerdict.Again again -> {
        heard(turn, from, entry.revision().term());
        ack(turn, from, entry);
      }
      case Acceptor.AcceptVerdict.Refuse refuse -> {
        if (turn.replica().isElector()
            && turn.replica().promised().isAbove(entry.revision().term())) {
          turn.send(from, new Message.AcceptRefused(entry.revision(), turn.replica().promised()));
        }
      }
      case Acceptor.AcceptVerdict.Conflict conflict ->
          Invariants.require(
              false,
              "L2: one revision has one content, but %s of %s differs from ours at %s"
                  .formatted(entry, from, conflict.revision()));
    }
  }

  private static void ack(Turn turn, NodeId from, Entry entry) {
    if (turn.replica().isElector()) {
      turn.send(from, new Message.Accepted(entry.revision(), turn.replica().signature()));
    }
  }

  static void beat(Turn turn, NodeId from, Message.Beat beat) {
    if (turn.replica().promised().isAbove(beat.term())) {
      if (turn.replica().isElector()) {
        turn.send(from, new Message.AcceptRefused(beat.committed(), turn.replica().promised()));
      }
      return;
    }
    heard(turn, from, beat.term());
    turn.learn(beat.acknowledged());
    turn.keep(
        turn.upkeep()
            .knowing(beat.committed())
            .told(beat.voters().orElse(List.of()))
            .withLeaderFormat(beat.format()));
    if (Acceptor.isAdmittedBy(turn.replica(), beat.committed())) {
      admit(turn);
    }
    if (Acceptor.mustStartNewJournal(turn.replica(), beat.committed())) {
      Incarnation next =
          turn.replica().incarnation().orElseThrow().next(turn.replica().acceptedRevision());
      turn.persist(new JournalEvent.Created(next));
    }
    Formation.announceTo(turn, from);
    if (turn.replica().incarnation().isPresent()) {
      turn.send(
          from,
          new Message.BeatReply(
              beat.term(),
              beat.sequence(),
              turn.replica().signature(),
              turn.replica().acceptedRevision(),
              turn.slotReport(),
              Optional.of(turn.upkeep().warnings()),
              Optional.of(Format.NEWEST)));
    }
  }

  /**
   * Turns a learner, which only stores entries, into a voter. The voter does not know which lease
   * it granted under its previous journal, so it treats its lease slot as taken for as long as any
   * lease can last (V3).
   */
  private static void admit(Turn turn) {
    turn.persist(new JournalEvent.Admitted());
    var lease = turn.setup().lease();
    Duration ttl = turn.replica().ttl(lease.ttl());
    turn.become(LeaseSlot.afterRestart(turn.now(), ttl));
    turn.become(
        new RenewalTracker(
            turn.watch().token(),
            turn.now(),
            turn.now().plus(ttl).plus(lease.suspectTime()),
            false));
    turn.note(Effect.Level.INFO, "admitted as a voter at " + turn.replica().acceptedRevision());
  }

  /**
   * Follows a leader that was just heard. That ends this voter's own candidacy, or its leadership
   * in a lower term.
   */
  private static void heard(Turn turn, NodeId leader, Term term) {
    turn.seen(term);
    // A repeated Accept may come from a former leader. If this voter has since promised a higher
    // term, it must not follow that leader again (L4).
    boolean ended = turn.replica().promised().isAbove(term);
    if (ended || leader.equals(turn.setup().self())) {
      return;
    }
    if (turn.leadership() instanceof Leadership.Leading leading) {
      Invariants.require(
          term.isAbove(leading.term()), "one leader a term: " + leader + " and we lead " + term);
    }
    turn.dropCommands();
    turn.become(
        new Leadership.Following(
            Optional.of(leader),
            term,
            turn.now(),
            turn.electionDue(),
            turn.leadership().restsUntil()));
  }
}
