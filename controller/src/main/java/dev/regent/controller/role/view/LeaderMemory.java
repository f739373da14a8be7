package dev.regent.controller.role.view;

import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Session;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.OrderEvent;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.event.ServiceEvent;
import dev.regent.protocol.event.UpgradeEvent;
import dev.regent.protocol.journal.Entry;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a leader remembers during its term. None of it has to survive a change of leader, so a new
 * leader starts without it (R2).
 *
 * @param leadingSince when the term was won
 * @param committedAt when the newest entry was committed
 * @param phaseSince when the newest change of phase was committed. The phase says where the primary
 *     role stands, for example granted, serving, revoked or paused.
 * @param round the current attempt to collect the data nodes' WAL positions in a failover (S2)
 * @param standbys how well each standby keeps up
 * @param judged the agent's probe of the primary from which {@code standbys} was last updated
 * @param touchedAt when the primary's agent last heard this leader, according to its reports (R7)
 * @param transfers when large PostgreSQL settings, which most messages omit, were last sent in full
 *     (M18)
 */
public record LeaderMemory(
    MonotonicTime leadingSince,
    MonotonicTime committedAt,
    MonotonicTime phaseSince,
    Optional<ReportRound> round,
    SortedMap<NodeId, StandbyHealth> standbys,
    Optional<Look> judged,
    Optional<MonotonicTime> touchedAt,
    SettingsTransfers transfers) {

  /** The memory of a voter that is not leading. */
  public static final LeaderMemory NONE = since(MonotonicTime.ZERO);

  /**
   * One round of report requests, in which the leader asks the data nodes for their WAL positions
   * in order to choose the next primary.
   *
   * @param number distinguishes this round's answers from those of other rounds
   * @param revision the revision of the revocation that led to the round
   */
  public record ReportRound(long number, Revision revision, MonotonicTime startedAt) {}

  /**
   * Identifies one probe of a server by the agent's session and the probe's number in the agent's
   * reports.
   */
  public record Look(Session session, long number) {}

  /** Returns a leader's memory at the start of its term. */
  public static LeaderMemory since(MonotonicTime now) {
    return new LeaderMemory(
        now,
        now,
        now,
        Optional.empty(),
        Collections.emptySortedMap(),
        Optional.empty(),
        Optional.empty(),
        SettingsTransfers.NONE);
  }

  private static boolean changesPhase(UpgradeEvent event) {
    return switch (event) {
      case UpgradeEvent.Finished _,
          UpgradeEvent.StartedOnline _,
          UpgradeEvent.Synchronized _,
          UpgradeEvent.ReplicationEnded _ ->
          false;
      case UpgradeEvent _ -> true;
    };
  }

  /** Records a commit, which also ends the current round of report requests. */
  public LeaderMemory committing(Entry entry, MonotonicTime now) {
    boolean phaseChanges =
        switch (entry.event()) {
          case LedgerEvent.SyncPlanned planned -> false;
          case LedgerEvent.SyncSetChanged changed -> false;
          case LedgerEvent.VoterReplaced replaced -> false;
          case LedgerEvent.LeaderElected elected -> false;
          case LedgerEvent.ModeOrdered _, LedgerEvent.ModeRelaxed _ -> false;
          case LedgerEvent.ProfileChanged _, OrderEvent _ -> false;
          case LedgerEvent.OfMembers change -> false;
          case LedgerEvent.OfSettings change -> false;
          case LedgerEvent.SiteChanged changed -> !changed.site().isActive();
          case LedgerEvent.OfSchedule _, ServiceEvent _ -> false;
          case UpgradeEvent change -> changesPhase(change);
          case RestoreEvent change -> change instanceof RestoreEvent.RestoreSwitchStarted;
          case LedgerEvent.Genesis _,
              LedgerEvent.BootstrapStarted _,
              LedgerEvent.PrimaryGranted _,
              LedgerEvent.RestartPlanned _,
              LedgerEvent.Promoted _,
              LedgerEvent.PrimaryRevoked _,
              LedgerEvent.PrimaryFenced _,
              LedgerEvent.SwitchoverStarted _,
              LedgerEvent.SwitchoverAborted _,
              LedgerEvent.Paused _,
              LedgerEvent.ResumeRequested _,
              LedgerEvent.Resumed _ ->
              true;
        };
    return new LeaderMemory(
        leadingSince,
        now,
        phaseChanges ? now : phaseSince,
        Optional.empty(),
        standbys,
        judged,
        touchedAt,
        entry.event() instanceof LedgerEvent.OfSettings ? transfers.changed() : transfers);
  }

  public LeaderMemory with(SettingsTransfers next) {
    return new LeaderMemory(
        leadingSince, committedAt, phaseSince, round, standbys, judged, touchedAt, next);
  }

  public LeaderMemory asking(ReportRound next) {
    return new LeaderMemory(
        leadingSince,
        committedAt,
        phaseSince,
        Optional.of(next),
        standbys,
        judged,
        touchedAt,
        transfers);
  }

  public LeaderMemory touching(MonotonicTime at) {
    return new LeaderMemory(
        leadingSince, committedAt, phaseSince, round, standbys, judged, Optional.of(at), transfers);
  }

  public LeaderMemory with(NodeId standby, StandbyHealth health) {
    TreeMap<NodeId, StandbyHealth> next = new TreeMap<>(standbys);
    next.put(standby, health);
    return new LeaderMemory(
        leadingSince,
        committedAt,
        phaseSince,
        round,
        Collections.unmodifiableSortedMap(next),
        judged,
        touchedAt,
        transfers);
  }

  public LeaderMemory judging(Look look) {
    return new LeaderMemory(
        leadingSince,
        committedAt,
        phaseSince,
        round,
        standbys,
        Optional.of(look),
        touchedAt,
        transfers);
  }

  public Optional<StandbyHealth> health(NodeId standby) {
    return Optional.ofNullable(standbys.get(standby));
  }
}
