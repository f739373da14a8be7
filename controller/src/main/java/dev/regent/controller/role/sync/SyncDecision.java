package dev.regent.controller.role.sync;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessView;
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
import dev.regent.protocol.witness.RelayReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides the synchronous standbys of a serving primary (S1).
 *
 * <p>The ledger promises that k standbys of the set S have each commit, and PostgreSQL waits for j
 * standbys of the set P. The promise holds while {@code k + |P \ S| <= j}. A weaker promise is
 * therefore recorded in the ledger before PostgreSQL changes. A stronger promise, called a
 * tightening, is recorded afterwards: {@code SyncPlanned} changes PostgreSQL, and {@code
 * SyncSetChanged} changes the ledger once the primary has reported that change.
 */
public final class SyncDecision {
  private SyncDecision() {}

  public static RoleDecision decide(RoleView view, Phase.Primary primary) {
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
   * (M12). The event records the primary's position at that time, which a candidate in a later
   * failover must have reached. If the set-mode command ended synchronous replication directly, a
   * failover right afterwards could promote a standby that lacks synchronously acknowledged
   * commits.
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
   * Adds the witness to S as soon as no standby confirms commits (N2), which also cancels a planned
   * tightening. If the witness is in S and has started a new WAL store (see {@link WitnessView}),
   * this records that store (N6).
   */
  private static Optional<RoleDecision> countWitness(RoleView view, WitnessView witness) {
    DatabaseState state = view.state();
    boolean isNeeded =
        !state.syncRule().standbys().contains(witness.node())
            && (witness.standbysAre(RelayReport.Standbys.SILENT) || !SyncStandbys.hasStandby(view));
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

  /**
   * Plans to make the witness the only member of S if the primary has no synchronous standby, as
   * after a failover (N8). That raises k to 1, so it is a tightening under S1.
   */
  private static Optional<RoleDecision> raiseWithWitness(RoleView view, WitnessView witness) {
    SyncSet target = new SyncSet(List.of(witness.node()), 1);
    return view.state().sync().isAlone() && (witness.canConfirm() || witness.isAwaited())
        ? Optional.of(new RoleDecision.Propose(new LedgerEvent.SyncPlanned(target.rule(), target)))
        : Optional.empty();
  }

  private static RoleDecision steady() {
    return new RoleDecision.Hold(Reason.STEADY);
  }

  /**
   * In availability mode, lowers k in the ledger when fewer than k members of S are left. For each
   * step by which k falls, one lost member is removed from S. For example, with two members and k =
   * 2, the survivor has every commit, so S becomes that survivor with k = 1. Keeping both members
   * with k = 1 would be a valid promise too, but a failover would then need an answer from the lost
   * member (S2).
   */
  private static Optional<RoleDecision> relax(RoleView view) {
    SyncSet sync = view.state().sync();
    List<NodeId> lost = new ArrayList<>(sync.members());
    lost.removeAll(SyncStandbys.alive(view));
    int tooMany = sync.confirmations() + lost.size() - sync.members().size();
    return view.state().mode() == ProtectionMode.AVAILABILITY && tooMany > 0
        ? Optional.of(changed(sync.without(lost.subList(0, tooMany)), why(view, lost)))
        : Optional.empty();
  }

  /**
   * Lowers a k that was raised to keep each commit in two zones, when fewer than k members of S are
   * left (Z3). k never falls below the configured number of synchronous standbys here, so this
   * applies in protection mode too, which promises only that number.
   */
  private static Optional<RoleDecision> fallBack(RoleView view, ZoneSync zones) {
    SyncSet sync = view.state().sync();
    List<NodeId> lost =
        zones.nearFirst(
            sync.members().stream().filter(node -> SyncStandbys.isLost(view, node)).toList());
    int missing = sync.confirmations() + lost.size() - sync.members().size();
    int dropped = Math.min(missing, zones.surplus());
    return dropped > 0
        ? Optional.of(changed(sync.without(lost.subList(0, dropped)), why(view, lost)))
        : Optional.empty();
  }

  private static Optional<ZoneSync> zones(RoleView view) {
    return ZoneSync.of(
        view, node -> SyncStandbys.isKeepingUp(view, node, view.serving().timeline()));
  }

  private static SyncReason why(RoleView view, List<NodeId> lost) {
    if (lost.stream()
        .anyMatch(node -> view.state().mayConfirm(node) && !SyncStandbys.isSpared(view, node))) {
      return SyncReason.STANDBY_LOST;
    }
    return lost.stream().allMatch(view.state()::isLeaving)
        ? SyncReason.REMOVED
        : SyncReason.SET_ASIDE;
  }

  private static Optional<RoleDecision> completeOrCancel(
      RoleView view, NodeReport primary, TimelineId timeline) {
    return view.state().plan().map(plan -> SyncTightening.advance(view, plan, primary, timeline));
  }

  /** Plans a new set if standbys can join it, if members were lost, or if k has to change. */
  private static Optional<RoleDecision> tighten(RoleView view, Phase.Primary primary) {
    SyncSet sync = view.state().sync();
    List<NodeId> alive = SyncStandbys.alive(view);
    Optional<ZoneSync> zones = zones(view);
    List<NodeId> willing = SyncStandbys.joining(view, primary);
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
    // PostgreSQL cannot change to the new rule yet without breaking the ledger's promise, because
    // the rule names too many standbys outside S. The new members therefore join S in the ledger
    // first, and a later decision plans the rest.
    List<NodeId> grown = new ArrayList<>(sync.members());
    grown.addAll(joining);
    return Optional.of(changed(new SyncSet(grown, sync.confirmations()), SyncReason.JOINED));
  }

  private static RoleDecision changed(SyncSet sync, SyncReason reason) {
    return new RoleDecision.Propose(new LedgerEvent.SyncSetChanged(sync, reason));
  }
}
