package dev.regent.simulation.checks;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.BitSet;
import java.util.Optional;

/**
 * I13: a server that is promoted for a restore has exactly the rows of the copy, and no later
 * primary has a row that a completed restore removed. {@link NothingLost} checks the rest of I13:
 * after an abandoned restore, the old history has every acknowledged row. A snapshot or a promotion
 * by hand can bring removed rows back for an operator to accept, so either ends this check.
 */
final class WholeHistory implements WorldProbe {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final BitSet removed = new BitSet();

  /** The rows that the latest restore removes if its promotion is committed. */
  private BitSet removing = new BitSet();

  private TimelineId restored = TimelineId.NONE;

  WholeHistory(World world, LinearLedgerCheck ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    if (world.isTamperedWith()) {
      return;
    }
    if (ledger.isRestoredOn(restored)) {
      removed.or(removing);
    }
    Optional<Restore> restore = ledger.restoreGranted(timeline);
    if (restore.isPresent()) {
      requireCopy(restore.get(), node, rows);
      restored = timeline;
      removing = new BitSet();
      world.servers().forEach(server -> removing.or(server.facts().rowsHere()));
      removing.andNot(rows);
    } else if (rows.intersects(removed) && !ledger.isReplaced(timeline)) {
      throw new Violation(
          "I13: %s is promoted onto timeline %s with rows that a restore removed"
              .formatted(node, timeline));
    }
  }

  private void requireCopy(Restore restore, NodeId node, BitSet rows) {
    int target = (int) ((RestoreTarget.BeforeXid) restore.target()).xid();
    if (rows.get(target) || !rows.equals(world.server(restore.node()).restore().rows())) {
      throw new Violation(
          "I13: %s is promoted for a restore without having exactly its rows".formatted(node));
    }
  }
}
