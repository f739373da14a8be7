package dev.regent.controller.role.sync;

import dev.regent.controller.role.choice.Reason;
import dev.regent.controller.role.choice.RoleDecision;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.SyncReason;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.SyncPlan;
import dev.regent.protocol.witness.StoreMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Follows a planned tightening of the synchronous set until the ledger can record it (S1). A
 * tightening is a change that promises more than before, such as a higher k or a smaller S. It
 * takes effect in PostgreSQL first, and the ledger records it once enough members of the new S have
 * the WAL that was written before that (see {@link SyncDecision}).
 */
final class SyncTightening {
  /**
   * The position that the members of the new S must reach: the LSN {@code x} on the primary's
   * timeline. The primary read that LSN after its new {@code synchronous_standby_names} was in
   * force.
   */
  private record Mark(TimelineId timeline, Lsn x) {}

  private SyncTightening() {}

  /**
   * Cancels the plan if a member of the planned set is lost. Completes the plan once the primary
   * reports that PostgreSQL uses the planned set, and enough members have reached the {@link Mark}.
   */
  static RoleDecision advance(
      RoleView view, SyncPlan plan, NodeReport primary, TimelineId timeline) {
    if (isHopeless(view, plan)) {
      return new RoleDecision.Propose(
          new LedgerEvent.SyncSetChanged(view.state().sync(), SyncReason.STANDBY_LOST));
    }
    boolean confirmed =
        primary
            .sync()
            .filter(sync -> sync.revision().compareTo(plan.plannedAt()) >= 0)
            .filter(sync -> sync.rule().equals(plan.rule()))
            .filter(sync -> isPast(view, plan, new Mark(timeline, sync.x())))
            .isPresent();
    return confirmed ? completed(view, plan.target()) : new RoleDecision.Hold(Reason.STEADY);
  }

  /** A plan that awaits the witness is given up only for a standby that is ready sooner. */
  private static boolean isHopeless(RoleView view, SyncPlan plan) {
    List<NodeId> members = plan.target().members();
    boolean isLost = members.stream().anyMatch(node -> SyncStandbys.isLost(view, node));
    return WitnessView.of(view)
        .filter(witness -> witness.isAwaited() && members.equals(List.of(witness.node())))
        .map(witness ->
            !witness.canConfirm() && !SyncStandbys.joining(view, view.serving()).isEmpty())
        .orElse(isLost);
  }

  private static RoleDecision completed(RoleView view, SyncSet target) {
    Optional<StoreMark> store =
        WitnessView.of(view)
            .filter(witness -> target.contains(witness.node()))
            .flatMap(WitnessView::store);
    SyncReason reason = store.isPresent() ? SyncReason.WITNESS : SyncReason.JOINED;
    return new RoleDecision.Propose(new LedgerEvent.SyncSetChanged(target, reason, store));
  }

  /**
   * Returns whether k members of the new S have flushed the WAL up to the mark. Every standby that
   * joins S must also have replayed it. A witness replays nothing, so it only has to have stored
   * that WAL.
   */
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
}
