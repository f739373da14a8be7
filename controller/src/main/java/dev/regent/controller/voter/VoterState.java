package dev.regent.controller.voter;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.LeaderMemory;
import dev.regent.controller.role.Observations;
import dev.regent.controller.role.RoleView;
import dev.regent.protocol.Command;
import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Everything a voter is at one moment. Only {@code replica} is durable.
 *
 * @param highestTerm the highest term promised or seen; a candidacy uses one above it (L1)
 * @param watch whose renewals this voter watches (R1)
 * @param asks commands that wait for the proposal under way
 * @param reachable Akka's opinion, a hint
 * @param formation the exchange that this voter coordinates, while unformed (L6)
 * @param leaderMemory what a leader remembers while it leads
 * @param proposer whose command the proposal under way carries out
 */
public record VoterState(
    VoterSetup setup,
    Replica replica,
    Term highestTerm,
    Leadership leadership,
    LeaseSlot slot,
    Watch watch,
    Observations observations,
    List<Ask> asks,
    List<NodeId> reachable,
    Optional<Exchange> formation,
    LeaderMemory leaderMemory,
    Optional<Ask> proposer) {

  /**
   * A command and who waits for its answer.
   *
   * @param trial the settings that it brings, while data nodes look at them (M14)
   */
  public record Ask(
      NodeId from, long id, Command command, Optional<IdempotencyKey> key, Optional<Trial> trial) {
    static Ask of(NodeId from, long id, Command command) {
      return command instanceof Command.Once(var wanted, var key)
          ? new Ask(from, id, wanted, Optional.of(key), Optional.empty())
          : new Ask(from, id, command, Optional.empty(), Optional.empty());
    }

    static Ask of(NodeId from, Message.CommandRequest request) {
      return new Ask(from, request.id(), request.command(), request.key(), Optional.empty());
    }

    Ask with(Trial next) {
      return new Ask(from, id, command, key, Optional.of(next));
    }
  }

  /**
   * Settings that data nodes were asked about.
   *
   * @param number tells its answers from those of others
   * @param asked who was asked
   * @param answers by node: what it found wrong
   */
  public record Trial(
      long number,
      MonotonicTime since,
      ServerSettings settings,
      List<NodeId> asked,
      SortedMap<NodeId, List<String>> answers) {}

  /** A formation exchange under way: who confirmed the vector so far. */
  public record Exchange(
      long number, List<Voter> vector, List<Voter> confirmed, MonotonicTime startedAt) {}

  /** Who leads, as far as this voter knows. */
  public Optional<NodeId> leader() {
    return switch (leadership) {
      case Leadership.Following following -> following.leader();
      case Leadership.Asking asking -> Optional.empty();
      case Leadership.Candidate candidate -> Optional.empty();
      case Leadership.Leading leading -> Optional.of(setup.self());
    };
  }

  public boolean isLeading() {
    return leadership instanceof Leadership.Leading;
  }

  /** What the second place is to remember, once there is a journal (L6). */
  public Optional<HighWaterMark> mark() {
    return replica
        .incarnation()
        .map(life ->
            new HighWaterMark(
                life,
                replica.promised(),
                replica.acceptedRevision(),
                observations.upkeep().committed()));
  }

  /**
   * This voter's lease slot and its opinion of the holder's silence (R1, V3).
   *
   * <p>Only a voter's slot is free. A learner's is empty, since it gives none, and it does not know
   * what its former life gave: 1 the journal is lost, and {@code VoterReplaced} is committed, so
   * that the state names the successor; 2 a revocation follows before the learner hears that it was
   * admitted; 3 its word would end the wait while a majority still holds the token.
   */
  public SlotReport slotReport(MonotonicTime now) {
    return new SlotReport(
        slot.occupant(),
        replica.isVoter() && slot.isFree(now),
        slot.remaining(now).toMillis(),
        watch.token(),
        now.since(watch.since()).toMillis(),
        now.isAtLeast(watch.opinionFrom()) && replica.isVoter());
  }

  /** The same, as this voter's own observations keep it. */
  public Observations.ToldSlot toldSlot(MonotonicTime now) {
    return new Observations.ToldSlot(
        replica.signature(), replica.acceptedRevision(), slotReport(now));
  }

  /** What this leader sees, for who looks on; its contacts are all voters that it heard lately. */
  public RoleView roleView(Leadership.Leading leading, MonotonicTime now) {
    MonotonicTime oldest = now.minus(setup.election().electionTimeout());
    List<NodeId> contacts =
        leading.contacts().stream()
            .filter(contact -> contact.beatSentAt().isAtLeast(oldest))
            .map(contact -> contact.voter().node())
            .sorted()
            .toList();
    return new RoleView(
        setup.self(),
        setup.database(),
        setup.lease(),
        setup.election(),
        leading.committed(),
        observations.with(toldSlot(now), now),
        leaderMemory,
        contacts,
        now);
  }
}
