package dev.regent.simulation.search.ledger;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.LongSteps;
import dev.regent.controller.role.view.Membership;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.VoterStatus;
import dev.regent.controller.voter.RenewalTracker;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.Format;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.wal.AcknowledgedWal;
import dev.regent.simulation.search.model.Participants;
import dev.regent.simulation.search.model.VoterSteps;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Removes the clock from a voter's state. The ledger search lets each timer expire at any point,
 * which covers all clock speeds at once. The lease grant and the last contact with the leader are
 * removed too. Acks and promises are sorted, and duplicate acks are dropped, because a voter's
 * decisions depend on neither order nor repetition.
 */
final class ClocklessVoterState implements VoterSteps.Forgetting {
  /** The time at which everything happens. */
  static final MonotonicTime NOW = MonotonicTime.ZERO.plus(Participants.LONG.multipliedBy(10));

  /** A time at which every timer has expired. */
  static final MonotonicTime LATE = NOW.plus(Participants.LONG.multipliedBy(2));

  private static final MonotonicTime LONG_AGO = NOW.minus(Participants.LONG.multipliedBy(5));
  private static final Comparator<Voter> ORDER =
      Comparator.comparing(Voter::node).thenComparingLong(voter -> voter.incarnation().value());

  @Override
  public VoterState apply(VoterState state) {
    return new VoterState(
        state.setup(),
        state.replica(),
        state.highestTerm(),
        leadership(state),
        new LeaseSlot.Empty(),
        new RenewalTracker(Optional.empty(), NOW, NOW, true),
        observations(state.observations()),
        state.asks(),
        Optional.empty(),
        leaderMemory(),
        Optional.empty());
  }

  private static Leadership leadership(VoterState state) {
    return switch (state.leadership()) {
      case Leadership.Following following ->
          new Leadership.Following(
              Optional.empty(), Term.ZERO, NOW, NOW.plus(Participants.LONG), MonotonicTime.ZERO);
      case Leadership.Asking asking ->
          new Leadership.Asking(asking.term(), asking.willing(), NOW.plus(Participants.LONG));
      case Leadership.Candidate candidate ->
          new Leadership.Candidate(
              candidate.term(),
              candidate.promises().stream()
                  .sorted(Comparator.comparing(Message.Promise::voter, ORDER))
                  .toList(),
              candidate.handOver(),
              NOW.plus(Participants.LONG));
      case Leadership.Leading leading -> leading(state, leading);
    };
  }

  /**
   * Makes the leader's next heartbeat due at once, and records that it has just heard from every
   * other voter. The leader therefore steps down for lack of contact only when the search moves its
   * clock to {@link #LATE}.
   */
  private static Leadership leading(VoterState state, Leadership.Leading leading) {
    List<Leadership.Contact> contacts =
        leading.committed().state().voters().voters().stream()
            .filter(voter -> !voter.node().equals(state.setup().self()))
            .map(voter ->
                new Leadership.Contact(voter, NOW, Revision.NONE, List.of(), Format.NEWEST))
            .toList();
    return new Leadership.Leading(
        leading.term(),
        leading.committed(),
        leading.active(),
        leading.pending().map(ClocklessVoterState::pending),
        NOW.minus(Participants.ELECTION.beatInterval()),
        contacts);
  }

  private static Leadership.Pending pending(Leadership.Pending pending) {
    return new Leadership.Pending(
        pending.entry(),
        pending.electorate(),
        pending.acks().stream().distinct().sorted(ORDER).toList(),
        NOW);
  }

  /**
   * Drops the reports and lease grants that only role decisions use. The report of the joining node
   * c is kept, because the leader needs it to make that node a voter (M3).
   */
  private static Observations observations(Observations observations) {
    SortedMap<NodeId, Observations.Heard<Observations.ToldSlot>> newcomer =
        new TreeMap<>(observations.slots());
    newcomer.keySet().retainAll(Set.of(Participants.C));
    return new Observations(
        Collections.emptySortedMap(),
        newcomer,
        observations.hellos(),
        Collections.emptySortedMap(),
        VoterStatus.NONE,
        Membership.NONE,
        LongSteps.NONE,
        AcknowledgedWal.NONE);
  }

  /**
   * Treats the wait between two changes of the voters (L7) as over, because it protects leases and
   * not the ledger.
   */
  private static LeaderMemory leaderMemory() {
    return LeaderMemory.since(LONG_AGO);
  }
}
