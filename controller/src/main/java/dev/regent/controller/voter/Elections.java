package dev.regent.controller.voter;

import dev.regent.controller.ledger.Acceptor;
import dev.regent.controller.ledger.Ballot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.view.Observations;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.Abridgement;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Elects the leader of the ledger (L1, L3, L4, L8), and handles a transfer of leadership (R7). As
 * in Paxos, a candidate sends Prepare with a new term, and wins if a majority of the voters
 * promises to accept no entry of a lower term.
 */
final class Elections {
  private Elections() {}

  /** Returns whether this voter knows of a live leader, and so refuses other candidates (L8). */
  static boolean isShielded(Turn turn) {
    var timeout = turn.setup().election().electionTimeout();
    return switch (turn.leadership()) {
      case Leadership.Following following ->
          following.leader().isPresent()
              && turn.now().since(following.heardAt()).compareTo(timeout) < 0;
      case Leadership.Asking asking -> false;
      case Leadership.Candidate candidate -> false;
      case Leadership.Leading leading ->
          Leader.hasMajorityContact(turn, leading) && !Leader.isStuck(turn, leading);
    };
  }

  /**
   * Starts a pre-vote, which asks the other voters whether they would elect this one. It persists
   * nothing, so an isolated voter does not raise the term.
   */
  static void ask(Turn turn) {
    if (!turn.replica().isVoter()) {
      return;
    }
    Term term = turn.highestTerm().next();
    turn.become(
        new Leadership.Asking(
            term,
            List.of(turn.replica().signature()),
            turn.now().plus(turn.setup().election().electionTimeout())));
    turn.sendOthers(new Message.PreVote(term, turn.replica().acceptedRevision()));
    proceed(turn);
  }

  static void preVote(Turn turn, NodeId from, Message.PreVote preVote) {
    if (!turn.replica().isElector()) {
      return;
    }
    Term promised = turn.replica().promised();
    boolean granted = preVote.term().isAbove(promised) && !isShielded(turn);
    turn.send(
        from,
        new Message.PreVoteReply(preVote.term(), granted, turn.replica().signature(), promised));
  }

  static void preVoteReply(Turn turn, Message.PreVoteReply reply) {
    turn.seen(reply.promised());
    if (turn.leadership() instanceof Leadership.Asking asking
        && asking.term().equals(reply.term())
        && reply.granted()) {
      List<Voter> willing = new ArrayList<>(asking.willing());
      willing.add(reply.voter());
      turn.become(new Leadership.Asking(asking.term(), List.copyOf(willing), asking.until()));
      proceed(turn);
    }
  }

  private static void proceed(Turn turn) {
    if (turn.leadership() instanceof Leadership.Asking asking
        && turn.replica().state().orElseThrow().voters().isMajority(asking.willing())) {
      stand(turn, asking.term(), false);
    }
  }

  /** Starts a candidacy. The term is persisted locally before the first Prepare is sent (L1). */
  static void stand(Turn turn, Term term, boolean handOver) {
    turn.persist(new JournalEvent.PromiseMade(term, turn.setup().self()));
    MonotonicTime until = turn.now().plus(turn.setup().election().electionTimeout());
    turn.become(new Leadership.Candidate(term, List.of(), handOver, until));
    Optional<Revision> settings =
        Optional.of(turn.replica().settings())
            .filter(ServerSettings::isLarge)
            .map(ServerSettings::since);
    turn.sendOthers(new Message.Prepare(term, handOver, settings));
    promise(
        turn,
        new Message.Promise(
            term, turn.replica().signature(), turn.replica().accepted(), turn.slotReport()));
  }

  static void prepare(Turn turn, NodeId from, Message.Prepare prepare) {
    boolean shielded = isShielded(turn) && !prepare.handOver();
    switch (Acceptor.prepare(turn.replica(), prepare.term(), from, shielded)) {
      case Acceptor.PrepareVerdict.Promise promise -> {
        promise.persist().forEach(turn::persist);
        if (!promise.persist().isEmpty()) {
          turn.follow(Optional.empty(), turn.electionDue());
        }
        turn.send(
            from,
            new Message.Promise(
                prepare.term(),
                turn.replica().signature(),
                turn.replica().accepted().map(entry -> forCandidate(entry, prepare)),
                turn.slotReport()));
      }
      case Acceptor.PrepareVerdict.Refuse refuse ->
          turn.send(
              from,
              new Message.PrepareRefused(
                  prepare.term(), turn.replica().promised(), refuse.shielded()));
      case Acceptor.PrepareVerdict.Ignore ignore -> {}
    }
  }

  /**
   * Returns the entry to send to a candidate. The PostgreSQL settings in it are left out if they
   * are large and the candidate already has them (M18).
   */
  private static Entry forCandidate(Entry entry, Message.Prepare prepare) {
    return prepare.settings().equals(Optional.of(entry.settings().since()))
        ? Abridgement.abridge(entry, entry.settings())
        : entry;
  }

  static void refused(Turn turn, Message.PrepareRefused refused) {
    turn.seen(refused.promised());
    boolean overtaken =
        turn.leadership() instanceof Leadership.Candidate candidate
            && candidate.term().equals(refused.term())
            && !refused.shielded();
    if (overtaken) {
      turn.follow(Optional.empty(), turn.electionDue());
    }
  }

  /**
   * Counts a promise, which carries the newest entry of its sender. If that entry omits large
   * PostgreSQL settings that this voter does not have, the message is treated as lost (M18).
   */
  static void promise(Turn turn, Message.Promise promise) {
    Optional<Entry> whole =
        promise.accepted().flatMap(entry -> Abridgement.restore(entry, turn.replica().settings()));
    if (whole.isPresent() == promise.accepted().isPresent()) {
      count(turn, new Message.Promise(promise.term(), promise.voter(), whole, promise.slot()));
    }
  }

  private static void count(Turn turn, Message.Promise promise) {
    var accepted = promise.accepted().map(Entry::revision).orElse(Revision.NONE);
    var told = new Observations.ToldSlot(promise.voter(), accepted, promise.slot());
    turn.learn(promise.slot().acknowledged());
    turn.become(turn.observations().with(told, turn.now()));
    if (!(turn.leadership() instanceof Leadership.Candidate candidate)
        || !candidate.term().equals(promise.term())) {
      return;
    }
    List<Message.Promise> promises = new ArrayList<>(candidate.promises());
    promises.removeIf(known -> known.voter().isSame(promise.voter()));
    promises.add(promise);
    turn.become(
        new Leadership.Candidate(
            candidate.term(), List.copyOf(promises), candidate.handOver(), candidate.until()));
    if (Ballot.count(promises) instanceof Ballot.Count.Won won) {
      Leader.begin(turn, candidate.term(), won.adopted());
    }
  }

  /**
   * Starts a candidacy at the leader's request (R7). A voter that recently transferred the
   * leadership declines, because two voters that both lack contact with the primary would pass the
   * leadership back and forth (trace T27).
   */
  static void handOver(Turn turn, Message.HandOver handOver) {
    boolean fromItsLeader =
        turn.leadership() instanceof Leadership.Following following
            && following.term().equals(handOver.term())
            && turn.now().isAtLeast(following.restsUntil());
    if (fromItsLeader && turn.replica().isVoter()) {
      stand(turn, turn.highestTerm().next(), true);
    }
  }
}
