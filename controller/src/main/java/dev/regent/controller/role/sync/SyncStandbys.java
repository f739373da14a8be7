package dev.regent.controller.role.sync;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.view.StandbyHealth;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.witness.RelayReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Judges which standbys the synchronous set has lost, and which may join it (S1). */
final class SyncStandbys {
  /**
   * How long a standby may take to connect after the first promotion on the other major version,
   * before it counts as lost (U5).
   */
  private static final Duration UPGRADE_GRACE = Duration.ofSeconds(10);

  private SyncStandbys() {}

  static List<NodeId> alive(RoleView view) {
    List<NodeId> alive = new ArrayList<>();
    for (NodeId node : view.state().sync().members()) {
      if (!isLost(view, node)) {
        alive.add(node);
      }
    }
    return alive;
  }

  /**
   * Returns the standbys that are ready to join S. They join an empty S one at a time. When
   * PostgreSQL waits for j of the standbys P, rule S1 requires {@code k + |P \ S| <= j}. Going
   * straight to {@code ANY 1 (b, c)} would break that rule, because two standbys would be outside
   * S.
   */
  static List<NodeId> joining(RoleView view, Phase.Primary primary) {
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

  static boolean hasStandby(RoleView view) {
    return view.state().sync().members().stream()
        .anyMatch(node -> !view.state().keepsWal(node) && !isLost(view, node));
  }

  /**
   * Returns whether a member of S has stopped confirming commits, or should leave S for another
   * reason. It has stopped if the primary has no WAL sender for it, and either its agent reports it
   * down or the sender has been missing for the configured grace period. It has also stopped if its
   * flush position does not advance for the time that {@link #stall} gives.
   */
  static boolean isLost(RoleView view, NodeId node) {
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
   * Returns how long the primary's probes must show a standby to be stuck before it counts as lost.
   * That is normally the time that Regent waits for a report ({@code LeaseTimings.patience()}),
   * which is at least the time after which a silent primary is suspected (R1).
   *
   * <p>The probes notice a stall up to two probes late. With the full time, the loss of a zone that
   * has only standbys would therefore block writes for longer than a failover does. For that
   * reason, the time is halved for a standby that has a zone, if its daemon has sent no report for
   * the full time (Z3).
   */
  private static Duration stall(RoleView view, NodeId node) {
    boolean isSilent = view.last(node).isPresent() && view.fresh(node).isEmpty();
    return view.lease()
        .patience()
        .dividedBy(isSilent && view.state().zone(node).isPresent() ? 2 : 1);
  }

  /**
   * Returns whether the node is the witness and should leave S, in which case it is treated as a
   * lost member. The witness confirms commits only while no standby does, so it leaves once the
   * standbys confirm steadily again (N2). It also leaves if it may no longer be in S, for example
   * because an operator has told it to stop keeping WAL.
   */
  private static boolean isRelieved(RoleView view, NodeId node) {
    return WitnessView.of(view)
        .filter(witness -> witness.node().equals(node))
        .filter(witness ->
            !witness.isWanted()
                || (witness.standbysAre(RelayReport.Standbys.STEADY) && hasStandby(view)))
        .isPresent();
  }

  /**
   * Returns whether the node is a drained standby that is not needed in S (Z6). In protection mode,
   * it is needed for as long as commits would wait without it.
   */
  static boolean isSpared(RoleView view, NodeId node) {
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

  /**
   * Returns whether the standby still has time to connect after the switch to another major
   * version. Every server has only just started then, so a standby whose daemon reports gets a
   * grace period (U5).
   */
  private static boolean isConnectingAfterUpgrade(RoleView view, NodeId node) {
    return view.state().upgrade().filter(one -> one.isRunning() && one.switches() > 0).isPresent()
        && view.fresh(node).isPresent()
        && view.now().since(view.leaderMemory().phaseSince()).compareTo(UPGRADE_GRACE) < 0;
  }

  /**
   * Returns whether the standby has announced its shutdown and should leave S first, so that no
   * commit waits for it. It stays in S if the primary is stopping too, because it can then take
   * over if the primary does not come back.
   */
  private static boolean isAboutToStop(RoleView view, NodeId node) {
    return view.fresh(node).filter(NodeReport::announcesStop).isPresent()
        && !view.isPrimaryStopping();
  }

  static boolean isKeepingUp(RoleView view, NodeId node, TimelineId timeline) {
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
}
