package dev.regent.controller.voter;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.VoterStatus;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Milestone;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.JournalEvent;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.wal.AcknowledgedPosition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The mutable working state of one step, in which a voter processes one input. It exists only
 * during one call of {@link VoterRules#decide}, which returns the immutable {@link VoterStep}.
 */
final class Turn {
  private final MonotonicTime now;
  private final Instant wall;
  private final List<JournalEvent> persist = new ArrayList<>();
  private final List<Effect> early = new ArrayList<>();
  private final List<Effect> effects = new ArrayList<>();

  private VoterSetup setup;
  private Replica replica;
  private Term highestTerm;
  private Leadership leadership;
  private LeaseSlot slot;
  private RenewalTracker watch;
  private Observations observations;
  private List<VoterState.Ask> asks;
  private Optional<VoterState.Exchange> formation;
  private LeaderMemory leaderMemory;
  private Optional<VoterState.Ask> proposer;

  Turn(VoterState state, MonotonicTime now, Instant wall) {
    this.setup = state.setup();
    this.now = now;
    this.wall = wall;
    this.replica = state.replica();
    this.highestTerm = state.highestTerm();
    this.leadership = state.leadership();
    this.slot = state.slot();
    this.watch = state.watch();
    this.observations = state.observations();
    this.asks = state.asks();
    this.formation = state.formation();
    this.leaderMemory = state.leaderMemory();
    this.proposer = state.proposer();
  }

  /** Returns the voter's state as of this point in the step. */
  VoterState state() {
    return new VoterState(
        setup,
        replica,
        highestTerm,
        leadership,
        slot,
        watch,
        observations,
        asks,
        formation,
        leaderMemory,
        proposer);
  }

  VoterSetup setup() {
    return setup;
  }

  Replica replica() {
    return replica;
  }

  /**
   * Returns this voter's identity in the form in which the ledger lists voters: its node, its
   * incarnation and its machine.
   */
  Voter signature() {
    return new Voter(setup().self(), replica().incarnation().orElseThrow(), setup().machine());
  }

  MonotonicTime now() {
    return now;
  }

  Instant wall() {
    return wall;
  }

  Leadership leadership() {
    return leadership;
  }

  boolean isLeading() {
    return leadership instanceof Leadership.Leading;
  }

  Term highestTerm() {
    return highestTerm;
  }

  LeaseSlot slot() {
    return slot;
  }

  RenewalTracker watch() {
    return watch;
  }

  Observations observations() {
    return observations;
  }

  List<VoterState.Ask> asks() {
    return asks;
  }

  Optional<VoterState.Exchange> formation() {
    return formation;
  }

  LeaderMemory leaderMemory() {
    return leaderMemory;
  }

  Optional<VoterState.Ask> proposer() {
    return proposer;
  }

  void become(Leadership next) {
    leadership = next;
  }

  void become(LeaseSlot next) {
    slot = next;
  }

  void become(RenewalTracker next) {
    watch = next;
  }

  void become(Observations next) {
    observations = next;
  }

  void become(LeaderMemory next) {
    leaderMemory = next;
  }

  void waiting(List<VoterState.Ask> next) {
    asks = List.copyOf(next);
  }

  void forming(VoterState.Exchange next) {
    formation = Optional.of(next);
  }

  void proposingFor(VoterState.Ask ask) {
    proposer = Optional.of(ask);
  }

  /**
   * Forgets the command that the pending proposal carries out, because its event is committed or
   * its outcome is unknown.
   */
  void proposedFor() {
    proposer = Optional.empty();
  }

  /** Records how far the acknowledged WAL reaches, if this voter has a ledger (A1). */
  void learn(Optional<AcknowledgedPosition> reached) {
    if (reached.isPresent() && replica.state().isPresent()) {
      FormationId formation = replica.state().get().formation();
      observations = observations.with(observations.acknowledged().with(formation, reached.get()));
    }
  }

  /** Records a term, so that a later candidacy uses a higher one (L1). */
  void seen(Term term) {
    highestTerm = term.isAbove(highestTerm) ? term : highestTerm;
  }

  /**
   * Adds an event to persist, and continues as if it were durable. Until it is, the actor sends
   * only the messages of {@link #sendEarly}.
   */
  void persist(JournalEvent event) {
    persist.add(event);
    replica = replica.apply(event);
    seen(replica.promised());
    if (event instanceof JournalEvent.EntryAccepted(var entry)) {
      Duration suspectTime = setup.lease().suspectTime();
      setup = setup.by(entry.state());
      if (setup.lease().suspectTime().compareTo(suspectTime) < 0) {
        // The entry shortens the time without a renewal after which the holder is presumed to have
        // failed. The holder may not know that yet and still renew at the old interval, so the
        // count of its silence restarts (V8).
        watch = watch.renewed(now);
      }
      watch = watch.on(entry.state().phase().leasable(), now);
      Recovery.compare(this, entry);
    }
  }

  void send(NodeId to, Message message) {
    effects.add(new Effect.Send(to, message));
  }

  /**
   * Sends a message without waiting for this step's events to be persisted. Use it only for
   * messages that stay valid after a crash.
   */
  void sendEarly(NodeId to, Message message) {
    early.add(new Effect.Send(to, message));
  }

  void sendOthers(Message message) {
    setup().others().forEach(node -> send(node, message));
  }

  void note(Effect.Level level, String text) {
    effects.add(new Effect.Note(level, text));
  }

  void reached(Milestone milestone, Revision about) {
    effects.add(new Effect.Reached(milestone, about));
  }

  void effect(Effect effect) {
    effects.add(effect);
  }

  VoterStatus upkeep() {
    return observations.upkeep();
  }

  void keep(VoterStatus next) {
    observations = observations.with(next);
  }

  /** Reports a warning in the log and in every node's status. */
  void warn(WarningCode code, String message) {
    note(Effect.Level.ERROR, message);
    keep(upkeep().warning(code, Optional.of(message)));
  }

  /**
   * Becomes a follower, which ends any leadership or candidacy. The voter starts no election before
   * {@code standFrom}.
   */
  void follow(Optional<NodeId> leader, MonotonicTime standFrom) {
    follow(leader, standFrom, leadership.restsUntil());
  }

  /**
   * Stops leading for a transfer of leadership. The voter starts no election before {@code until}.
   * Messages from a candidate or a leader reset its election timer, but never to an earlier time
   * than that (R7).
   */
  void rest(MonotonicTime until) {
    follow(Optional.empty(), until, until);
  }

  private void follow(Optional<NodeId> leader, MonotonicTime standFrom, MonotonicTime restsUntil) {
    dropCommands();
    leadership = new Leadership.Following(leader, replica.promised(), now, standFrom, restsUntil);
  }

  /**
   * Drops the commands of a leader that is stepping down (L4). Otherwise the first commit of a
   * later term would be reported as the success of the pending command.
   */
  void dropCommands() {
    if (isLeading()) {
      OperatorCommands.abandoned(this);
    }
  }

  /** Returns when this voter starts an election if it hears no leader (L8). */
  MonotonicTime electionDue() {
    return now.plus(setup().election().electionTimeout())
        .plus(setup().election().stagger().multipliedBy(setup().rank()));
  }

  SlotReport slotReport() {
    return state().slotReport(now);
  }

  Observations.ToldSlot toldSlot() {
    return state().toldSlot(now);
  }

  VoterStep done() {
    return new VoterStep(state(), List.copyOf(persist), List.copyOf(early), List.copyOf(effects));
  }
}
