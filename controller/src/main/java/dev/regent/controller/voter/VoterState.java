package dev.regent.controller.voter;

import dev.regent.controller.lease.LeaseSlot;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.ledger.Replica;
import dev.regent.controller.role.view.LeaderMemory;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.IdempotencyKey;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.Term;
import dev.regent.protocol.Voter;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.journal.HighWaterMark;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.message.SlotReport;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.site.SiteReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.wal.AcknowledgedPosition;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The complete state of a voter. Only {@code replica}, its copy of the ledger, is durable.
 *
 * @param highestTerm the highest term promised or seen. A candidacy uses the next one (L1).
 * @param watch tracks the renewals of the current token (R1)
 * @param asks the commands that are waiting for the leader's decision
 * @param formation this voter's current attempt to form a new ledger (L6; see {@link Formation})
 * @param leaderMemory what the voter remembers while it leads
 * @param proposer the command that the pending proposal carries out
 */
public record VoterState(
    VoterSetup setup,
    Replica replica,
    Term highestTerm,
    Leadership leadership,
    LeaseSlot slot,
    RenewalTracker watch,
    Observations observations,
    List<Ask> asks,
    Optional<Exchange> formation,
    LeaderMemory leaderMemory,
    Optional<Ask> proposer) {

  /**
   * A command, and the node that is waiting for its answer.
   *
   * @param trial the data nodes' validation of the PostgreSQL settings that the command sets, while
   *     it is in progress (M14)
   * @param heldSince when the leader began to delay the command, as it does with a planned change
   *     while Akka Cluster reports trouble with a daemon (R8)
   */
  public record Ask(
      NodeId from,
      long id,
      Command command,
      Optional<IdempotencyKey> key,
      Optional<Trial> trial,
      Optional<MonotonicTime> heldSince) {
    static Ask of(NodeId from, long id, Command command) {
      return command instanceof Command.Once(var wanted, var key)
          ? new Ask(from, id, wanted, Optional.of(key), Optional.empty(), Optional.empty())
          : new Ask(from, id, command, Optional.empty(), Optional.empty(), Optional.empty());
    }

    static Ask of(NodeId from, Message.CommandRequest request) {
      return new Ask(
          from, request.id(), request.command(), request.key(), Optional.empty(), Optional.empty());
    }

    Ask with(Trial next) {
      return new Ask(from, id, command, key, Optional.of(next), heldSince);
    }

    Ask held(MonotonicTime since) {
      return new Ask(from, id, command, key, trial, Optional.of(since));
    }
  }

  /**
   * A validation of settings by the data nodes.
   *
   * @param number distinguishes its answers from those of other validations
   * @param asked the nodes that were asked
   * @param answers the problems that each node found
   */
  public record Trial(
      long number,
      MonotonicTime since,
      ServerSettings settings,
      List<NodeId> asked,
      SortedMap<NodeId, List<String>> answers) {}

  /**
   * An attempt to form a new ledger. {@code vector} lists the founding voters, and {@code
   * confirmed} those that have confirmed that list so far.
   */
  public record Exchange(
      long number, List<Voter> vector, List<Voter> confirmed, MonotonicTime startedAt) {}

  VoterState with(LeaseSlot nextSlot, RenewalTracker nextWatch) {
    return new VoterState(
        setup,
        replica,
        highestTerm,
        leadership,
        nextSlot,
        nextWatch,
        observations,
        asks,
        formation,
        leaderMemory,
        proposer);
  }

  /** Returns the leader, as far as this voter knows. */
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

  /**
   * Returns the {@link HighWaterMark}, a record of how far the journal has come. It is stored
   * outside the journal, so that a rollback of the journal can be detected (L6). The result is
   * empty until a journal exists.
   */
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
   * Returns this voter's lease slot, and how long the holder has been silent (R1, V3).
   *
   * <p>Only a voter reports its slot as free. A learner, which does not vote yet, has an empty
   * slot, but does not know what it granted under its previous journal. Suppose that a node loses
   * its journal, the event {@code VoterReplaced} makes it a voter again, and the primary is revoked
   * before the node learns that it votes. If the node reported a free slot, the leader could
   * conclude that the old primary's lease has ended while it is still valid.
   */
  public SlotReport slotReport(MonotonicTime now) {
    return new SlotReport(
        slot.occupant(),
        replica.isVoter() && slot.isFree(now),
        slot.remaining(now).toMillis(),
        watch.token(),
        now.since(watch.since()).toMillis(),
        now.isAtLeast(watch.opinionFrom()) && replica.isVoter(),
        watch.daemonSilentMillis(now),
        acknowledged());
  }

  /** Returns how far this voter knows the acknowledged WAL to reach (A1). */
  public Optional<AcknowledgedPosition> acknowledged() {
    return replica.state().flatMap(state -> observations.acknowledged().newest(state.formation()));
  }

  /** Returns this voter's own slot report, in the form in which observations store it. */
  public Observations.ToldSlot toldSlot(MonotonicTime now) {
    return new Observations.ToldSlot(
        replica.signature(), replica.acceptedRevision(), slotReport(now));
  }

  /** Returns this leader's view for display. Its contacts are all voters that answered recently. */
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

  /**
   * Returns what this node tells the other site, or nothing until it knows that its newest entry is
   * committed. If this site announced that it has handed the primary role to the other site, and
   * that entry were never committed, both sites would have a primary (X2).
   */
  public Optional<SiteReport> siteReport() {
    return committedState().flatMap(this::siteReport);
  }

  private Optional<SiteReport> siteReport(DatabaseState state) {
    Optional<SiteReport.Primary> primary =
        state
            .lastPromoted()
            .filter(last -> last.node().equals(setup.self()))
            .map(last ->
                new SiteReport.Primary(
                    last.node(), new WalPosition(last.timeline(), last.endOfRecovery())));
    return state.site().flatMap(site -> state.systemId().map(id -> site.report(id, primary)));
  }

  /** Returns the reports of the data nodes that have been heard recently. */
  public List<NodeReport> freshReports(MonotonicTime now) {
    return setup().database().dataNodes().stream()
        .flatMap(data -> observations().report(data.node()).stream())
        .filter(heard -> heard.isWithin(setup().lease().patience(), now))
        .map(Observations.Heard::what)
        .toList();
  }

  /**
   * Returns the ledger's state if this voter knows that its newest entry is committed (L5). A
   * follower learns of a commit only from the next heartbeat, so the result is briefly empty after
   * each new entry. An empty result therefore means that the state is not known yet.
   */
  public Optional<DatabaseState> committedState() {
    return replica
        .state()
        .filter(_ -> observations.upkeep().committed().equals(replica.acceptedRevision()));
  }
}
