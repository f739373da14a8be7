package dev.regent.controller.role;

import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.view.StandbyHealth;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.SyncReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.SyncPlan;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the synchronous standbys of a serving primary (S1).
 *
 * <p>The ledger promises that k standbys of the set S have each commit, and PostgreSQL waits for j
 * standbys of the set P. The promise holds while {@code k + |P \ S| <= j}. The ledger therefore
 * relaxes before PostgreSQL does, and tightens after it: {@code SyncPlanned} tightens PostgreSQL,
 * and {@code SyncSetChanged} tightens the ledger once the primary has reported that change.
 */
final class SyncDecision {
  /** How long after the first promotion of an upgrade a standby may take to connect (U5). */
  private static final Duration UPGRADE_GRACE = Duration.ofSeconds(10);

  private SyncDecision() {}

  static RoleDecision decide(RoleView view, Phase.Primary primary) {
    Optional<NodeReport> report = view.fresh(primary.holder());
    if (report.isEmpty()) {
      return steady();
    }
    if (!view.state().wantedMode().isSynchronous()) {
      return abandon(view.state(), report.get(), primary.timeline());
    }
    return WitnessView.of(view)
        .flatMap(witness -> countWitness(view, witness))
        .or(() -> zones(view).flatMap(zones -> fallBack(view, zones)))
        .or(() -> relax(view))
        .or(() -> completeOrCancel(view, report.get(), primary.timeline()))
        .or(() -> tighten(view, primary))
        .or(() -> zones(view).flatMap(ZoneSync::lowered).map(it -> changed(it, SyncReason.ZONES)))
        .or(() -> WitnessView.of(view).flatMap(witness -> raiseWithWitness(view, witness)))
        .orElseGet(SyncDecision::steady);
  }

  /**
   * Ends synchronous replication in the ledger once PostgreSQL has stopped waiting for standbys
   * (M12). If the command itself ended it, a failover right afterwards could lose earlier commits.
   */
  private static RoleDecision abandon(
      DatabaseState state, NodeReport primary, TimelineId timeline) {
    return state
        .order()
        .filter(_ -> state.isRelaxing())
        .flatMap(order -> primary.sync().filter(sync -> sync.revision().compareTo(order.at()) >= 0))
        .filter(sync -> sync.rule().equals(SyncRule.NONE))
        .<RoleDecision>map(sync ->
            new RoleDecision.Propose(
                new LedgerEvent.ModeRelaxed(new WalPosition(timeline, sync.x()))))
        .orElseGet(SyncDecision::steady);
  }

  /**
   * Lets the witness confirm commits as soon as no standby does (N2), which cancels a plan. This
   * also records a store that has replaced the counted one (N6).
   */
  private static Optional<RoleDecision> countWitness(RoleView view, WitnessView witness) {
    DatabaseState state = view.state();
    boolean isNeeded =
        !state.syncRule().standbys().contains(witness.node())
            && (witness.standbysAre(RelayReport.Standbys.SILENT) || !hasStandby(view));
    if (state.sync().confirmations() != 1
        || !(witness.hasNewStore() || (isNeeded && witness.canConfirm()))) {
      return Optional.empty();
    }
    List<NodeId> members =
        Stream.concat(state.sync().members().stream(), Stream.of(witness.node()))
            .distinct()
            .toList();
    var counted =
        new LedgerEvent.SyncSetChanged(
            new SyncSet(members, 1), SyncReason.WITNESS, witness.store());
    return Optional.of(new RoleDecision.Propose(counted));
  }

  /** A primary that is alone, as after a failover, gains the witness by a raise under S1 (N8). */
  private static Optional<RoleDecision> raiseWithWitness(RoleView view, WitnessView witness) {
    SyncSet target = new SyncSet(List.of(witness.node()), 1);
    return view.state().sync().isAlone() && witness.canConfirm()
        ? Optional.of(new RoleDecision.Propose(new LedgerEvent.SyncPlanned(target.rule(), target)))
        : Optional.empty();
  }

  private static boolean hasStandby(RoleView view) {
    return view.state().sync().members().stream()
        .anyMatch(node -> !view.state().keepsWal(node) && !isLost(view, node));
  }

  /** The witness leaves S like a lost member once the standbys confirm steadily again (N2). */
  private static boolean isRelieved(RoleView view, NodeId node) {
    return WitnessView.of(view)
        .filter(witness -> witness.node().equals(node))
        .filter(witness ->
            !witness.isWanted()
                || (witness.standbysAre(RelayReport.Standbys.STEADY) && hasStandby(view)))
        .isPresent();
  }

  private static RoleDecision steady() {
    return new RoleDecision.Hold(Reason.STEADY);
  }

  /**
   * Lowers k in the ledger when fewer than k members are left, and removes one lost member from S
   * for each step. With two members and k = 2, the survivor has every commit. "One of the two"
   * would also be true, but the survivor could then not be promoted on its own.
   */
  private static Optional<RoleDecision> relax(RoleView view) {
    SyncSet sync = view.state().sync();
    List<NodeId> lost = new ArrayList<>(sync.members());
    lost.removeAll(alive(view));
    int tooMany = sync.confirmations() + lost.size() - sync.members().size();
    return view.state().mode() == ProtectionMode.AVAILABILITY && tooMany > 0
        ? Optional.of(changed(sync.without(lost.subList(0, tooMany)), why(view, lost)))
        : Optional.empty();
  }

  /**
   * Gives up the confirmations that only the zones asked for, when too few members are left for
   * them (Z3). This applies in protection mode too, whose promise is the configured number.
   */
  private static Optional<RoleDecision> fallBack(RoleView view, ZoneSync zones) {
    SyncSet sync = view.state().sync();
    List<NodeId> lost =
        zones.nearFirst(sync.members().stream().filter(node -> isLost(view, node)).toList());
    int missing = sync.confirmations() + lost.size() - sync.members().size();
    int dropped = Math.min(missing, zones.surplus());
    return dropped > 0
        ? Optional.of(changed(sync.without(lost.subList(0, dropped)), why(view, lost)))
        : Optional.empty();
  }

  private static Optional<ZoneSync> zones(RoleView view) {
    return ZoneSync.of(view, node -> isKeepingUp(view, node, view.serving().timeline()));
  }

  private static SyncReason why(RoleView view, List<NodeId> lost) {
    if (lost.stream().anyMatch(node -> view.state().mayConfirm(node) && !isSpared(view, node))) {
      return SyncReason.STANDBY_LOST;
    }
    return lost.stream().allMatch(view.state()::isLeaving)
        ? SyncReason.REMOVED
        : SyncReason.SET_ASIDE;
  }

  private static List<NodeId> alive(RoleView view) {
    List<NodeId> alive = new ArrayList<>();
    for (NodeId node : view.state().sync().members()) {
      if (!isLost(view, node)) {
        alive.add(node);
      }
    }
    return alive;
  }

  /**
   * Returns whether a member has stopped confirming commits: its agent reports it down, the primary
   * has no WAL sender for it, or its flush position does not advance. The last case gets as much
   * time as a silent primary (R1), so writes stall for no longer than a failover would take.
   */
  private static boolean isLost(RoleView view, NodeId node) {
    if (isAboutToStop(view, node) || isRelieved(view, node) || isSpared(view, node)) {
      return true;
    }
    if (isConnectingAfterUpgrade(view, node)) {
      return false;
    }
    boolean down =
        view.fresh(node)
            .filter(report -> !report.postgres().status().answers() || !report.directoryIntact())
            .isPresent();
    boolean grace =
        view.leaderMemory()
            .health(node)
            .filter(health ->
                health.isLost(
                    view.settings().timings().standbyGrace(), stall(view, node), view.now()))
            .isPresent();
    boolean missing =
        view.leaderMemory()
            .health(node)
            .filter(health -> health.missingSince().isPresent())
            .isPresent();
    return grace || (down && missing) || !view.state().mayConfirm(node);
  }

  /**
   * Returns how long probes must show a standby stuck. They notice that up to two probes late, so
   * the loss of a zone of standbys would cost more than a failover. A daemon that has been silent
   * for the whole time makes up for half of it (Z3).
   */
  private static Duration stall(RoleView view, NodeId node) {
    boolean isSilent = view.last(node).isPresent() && view.fresh(node).isEmpty();
    return view.lease()
        .patience()
        .dividedBy(isSilent && view.state().zone(node).isPresent() ? 2 : 1);
  }

  /**
   * Returns whether a drained standby can be done without (Z6). In protection mode it confirms
   * commits for as long as they would otherwise wait.
   */
  private static boolean isSpared(RoleView view, NodeId node) {
    DatabaseState state = view.state();
    if (!state.isDrained(node) || state.keepsWal(node)) {
      return false;
    }
    long others =
        view.dataNodes().stream()
            .filter(other -> !state.isDrained(other) && state.mayConfirm(other))
            .filter(other ->
                state.sync().contains(other)
                    ? !isLost(view, other)
                    : isKeepingUp(view, other, view.serving().timeline()))
            .count();
    return state.wantedMode() != ProtectionMode.PROTECTION
        || others >= view.wantedConfirmations()
        || WitnessView.of(view)
            .filter(witness -> !state.isDrained(witness.node()) && witness.canConfirm())
            .isPresent();
  }

  /** Every server has only just started, so a standby that reports is given more time. */
  private static boolean isConnectingAfterUpgrade(RoleView view, NodeId node) {
    return view.state().upgrade().filter(one -> one.isRunning() && one.switches() > 0).isPresent()
        && view.fresh(node).isPresent()
        && view.now().since(view.leaderMemory().phaseSince()).compareTo(UPGRADE_GRACE) < 0;
  }

  /**
   * A standby leaves S before it stops, so that no commit waits for it. It stays if the primary is
   * stopping too, because it can then take over should the primary not come back.
   */
  private static boolean isAboutToStop(RoleView view, NodeId node) {
    return view.fresh(node).filter(NodeReport::announcesStop).isPresent()
        && !view.isPrimaryStopping();
  }

  private static Optional<RoleDecision> completeOrCancel(
      RoleView view, NodeReport primary, TimelineId timeline) {
    return view.state().plan().map(plan -> advance(view, plan, primary, timeline));
  }

  private static RoleDecision advance(
      RoleView view, SyncPlan plan, NodeReport primary, TimelineId timeline) {
    boolean targetLost = plan.target().members().stream().anyMatch(node -> isLost(view, node));
    if (targetLost) {
      return changed(view.state().sync(), SyncReason.STANDBY_LOST);
    }
    boolean confirmed =
        primary
            .sync()
            .filter(sync -> sync.revision().compareTo(plan.plannedAt()) >= 0)
            .filter(sync -> sync.rule().equals(plan.rule()))
            .filter(sync -> isPast(view, plan, new Mark(timeline, sync.x())))
            .isPresent();
    return confirmed ? completed(view, plan.target()) : steady();
  }

  private static RoleDecision completed(RoleView view, SyncSet target) {
    Optional<StoreMark> store =
        WitnessView.of(view)
            .filter(witness -> target.contains(witness.node()))
            .flatMap(WitnessView::store);
    SyncReason reason = store.isPresent() ? SyncReason.WITNESS : SyncReason.JOINED;
    return new RoleDecision.Propose(new LedgerEvent.SyncSetChanged(target, reason, store));
  }

  /** The position that the members must reach: x on the primary's timeline. */
  private record Mark(TimelineId timeline, Lsn x) {}

  /** Returns whether k members of the new S have reached x. A new member must have replayed it. */
  private static boolean isPast(RoleView view, SyncPlan plan, Mark mark) {
    List<NodeId> past = new ArrayList<>();
    for (NodeId node : plan.target().members()) {
      boolean joins = !view.state().sync().contains(node);
      boolean reached = view.fresh(node).filter(r -> hasReached(r, mark, joins)).isPresent();
      if (reached || hasStored(view, node, mark)) {
        past.add(node);
      } else if (joins) {
        return false;
      }
    }
    return past.size() >= plan.target().confirmations();
  }

  private static boolean hasStored(RoleView view, NodeId node, Mark mark) {
    return WitnessView.of(view)
        .filter(witness -> witness.node().equals(node))
        .flatMap(WitnessView::store)
        .filter(store -> store.flushed().lsn().isAtLeast(mark.x()))
        .isPresent();
  }

  private static boolean hasReached(NodeReport report, Mark mark, boolean replayed) {
    boolean sameTimeline =
        report
            .postgres()
            .receiver()
            .filter(receiver -> receiver.streaming() && receiver.timeline().equals(mark.timeline()))
            .isPresent();
    Lsn reached = replayed ? report.postgres().replayed() : report.postgres().flushed().lsn();
    return sameTimeline && reached.isAtLeast(mark.x());
  }

  /** Plans a new set if standbys can join it, if members were lost, or if k has to change. */
  private static Optional<RoleDecision> tighten(RoleView view, Phase.Primary primary) {
    SyncSet sync = view.state().sync();
    List<NodeId> alive = alive(view);
    Optional<ZoneSync> zones = zones(view);
    List<NodeId> willing = joining(view, primary);
    List<NodeId> joining = zones.map(rule -> rule.admitted(willing, alive)).orElse(willing);
    List<NodeId> members = new ArrayList<>(alive);
    members.addAll(joining);
    int forZones = zones.map(rule -> rule.raised(members)).orElse(0);
    int wanted = Math.max(forZones, Math.min(view.wantedConfirmations(), members.size()));
    boolean same =
        joining.isEmpty()
            && alive.size() == sync.members().size()
            && wanted <= sync.confirmations();
    if (same || members.isEmpty()) {
      return Optional.empty();
    }
    int confirmations = Math.max(1, Math.max(wanted, sync.confirmations()));
    if (members.size() < confirmations) {
      return Optional.empty();
    }
    SyncSet target = new SyncSet(members, confirmations);
    SyncRule rule = target.rule();
    boolean grows = alive.size() == sync.members().size() && sync.confirmations() == confirmations;
    if (grows) {
      return Optional.of(changed(target, SyncReason.JOINED));
    }
    if (sync.admits(rule)) {
      return Optional.of(new RoleDecision.Propose(new LedgerEvent.SyncPlanned(rule, target)));
    }
    // If several things change at once, the new members join in the ledger first.
    List<NodeId> grown = new ArrayList<>(sync.members());
    grown.addAll(joining);
    return Optional.of(changed(new SyncSet(grown, sync.confirmations()), SyncReason.JOINED));
  }

  /** Standbys join an empty S one at a time, because ANY 1 (b, c) would then break S1. */
  private static List<NodeId> joining(RoleView view, Phase.Primary primary) {
    SyncSet sync = view.state().sync();
    List<NodeId> joining = new ArrayList<>();
    for (NodeId node : view.dataNodes()) {
      boolean mayJoin = joining.isEmpty() || !sync.isAlone();
      boolean another =
          !node.equals(primary.holder().node())
              && !sync.contains(node)
              && view.state().mayConfirm(node)
              && !isSpared(view, node);
      if (mayJoin && another && isKeepingUp(view, node, primary.timeline())) {
        joining.add(node);
      }
    }
    return joining;
  }

  private static boolean isKeepingUp(RoleView view, NodeId node, TimelineId timeline) {
    boolean streams =
        view.fresh(node)
            .filter(Candidates::isFit)
            .filter(report -> !report.announcesStop())
            .flatMap(report -> report.postgres().receiver())
            .filter(receiver -> receiver.streaming() && receiver.timeline().equals(timeline))
            .isPresent();
    return streams
        && view.leaderMemory().health(node).filter(StandbyHealth::isConfirming).isPresent();
  }

  private static RoleDecision changed(SyncSet sync, SyncReason reason) {
    return new RoleDecision.Propose(new LedgerEvent.SyncSetChanged(sync, reason));
  }
}
