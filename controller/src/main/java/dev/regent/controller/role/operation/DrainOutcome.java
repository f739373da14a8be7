package dev.regent.controller.role.operation;

import dev.regent.controller.role.operation.OperationOutcome.Done;
import dev.regent.controller.role.operation.OperationOutcome.Failed;
import dev.regent.controller.role.operation.OperationOutcome.Running;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTags;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.event.DrainEvent;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.text.MessageText;
import java.util.Optional;

/**
 * Determines the outcome of a drain, which is done when commits no longer depend on the drained
 * nodes (Z6).
 */
final class DrainOutcome {
  private DrainOutcome() {}

  static OperationOutcome of(DrainEvent.Drained order, LedgerEvent latest, DatabaseState now) {
    if (!order.nodes().stream().allMatch(now::isDrained)) {
      return new Failed("a later command has ended the drain, or removed a node");
    }
    if (latest instanceof LedgerEvent.SwitchoverAborted abort && order.effects().movesPrimary()) {
      return new Failed("the switchover was aborted: " + abort.reason());
    }
    if (!(now.phase() instanceof Phase.Primary primary)) {
      return now.phase() instanceof Phase.Paused
          ? new Failed("the cluster was paused")
          : new Running(MessageText.kind(now.phase()));
    }
    NodeId holder = primary.holder().node();
    if (order.nodes().contains(holder)) {
      return now.tags(holder).drain().equals(Optional.of(NodeTags.Drain.ORDERED))
          ? new Running("switching-over")
          : new Failed(holder + " is the primary again; see regent history");
    }
    if (order.nodes().stream().anyMatch(now::countsOn)) {
      return new Running("leaving-synchronous-set");
    }
    boolean needsStandby =
        now.isSynchronous()
            && (order.effects().keepsStandby() || now.mode() == ProtectionMode.PROTECTION);
    return needsStandby && now.sync().isAlone() ? new Running("joining") : new Done();
  }
}
