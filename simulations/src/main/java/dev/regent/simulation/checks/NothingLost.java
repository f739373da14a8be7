package dev.regent.simulation.checks;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.WorldProbe;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.BitSet;

/**
 * I2: a later primary has every write that was acknowledged, or that a client read from a primary.
 * Each simulated write is one numbered row. A loss is a violation, unless the write was
 * acknowledged in {@code performance} mode, an operator accepted the loss, a restore removed the
 * row, or the primary role was at the other site in between. Such permitted losses are only
 * counted.
 */
public final class NothingLost implements WorldProbe {
  private final World world;
  private final LinearLedgerCheck ledger;
  private final BitSet promised = new BitSet();

  /**
   * The rows acknowledged in performance mode, which a failover may lose. With the first write that
   * is acknowledged in a synchronous mode, they move to {@link #promised}, the rows that must not
   * be lost.
   */
  private final BitSet loose = new BitSet();

  private TimelineId newest = TimelineId.NONE;
  private BitSet newestRows = new BitSet();
  private TimelineId restored = TimelineId.NONE;
  private BitSet restoredRows = new BitSet();
  private Revision judged = Revision.NONE;
  private int lost;

  public NothingLost(World world, LinearLedgerCheck ledger) {
    this.world = world;
    this.ledger = ledger;
  }

  /** Returns how many acknowledged rows were lost where the mode or an operator allowed it (S3). */
  public int lost() {
    return lost;
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    completeRestore();
    if (timeline.compareTo(newest) < 0) {
      // A frozen machine woke up and completed a promotion that has been superseded, so its server
      // does not count as a later primary.
      return;
    }
    if (ledger.restoreGranted(timeline).isPresent()) {
      restored = timeline;
      restoredRows = rows;
      return;
    }
    BitSet missing = (BitSet) promised.clone();
    missing.andNot(rows);
    if (isLossAccepted()) {
      lost += missing.cardinality();
      promised.and(rows);
      missing.clear();
    }
    lost += loose.cardinality();
    loose.and(rows);
    lost -= loose.cardinality();
    if (!missing.isEmpty()) {
      throw new Violation(
          "I2: %s promoted onto timeline %s without %d promised rows, the first is %d"
              .formatted(node, timeline, missing.cardinality(), missing.nextSetBit(0)));
    }
    newest = timeline;
    newestRows = rows;
  }

  /**
   * Counts the rows that a restore removed as permitted losses, but only once the restore's
   * promotion is committed (B5).
   */
  private void completeRestore() {
    if (restored.compareTo(newest) > 0 && ledger.isRestoredOn(restored)) {
      lost += promised.cardinality() + loose.cardinality();
      promised.and(restoredRows);
      loose.and(restoredRows);
      lost -= promised.cardinality() + loose.cardinality();
      newest = restored;
      newestRows = restoredRows;
    }
  }

  /**
   * Returns whether an operator has accepted a loss since the last promotion, or this site has been
   * a standby since then. {@link SitesCheck} judges what a move between sites loses.
   */
  private boolean isLossAccepted() {
    boolean accepted = false;
    for (Entry entry : ledger.all()) {
      accepted |=
          entry.revision().isAbove(judged)
              && (entry.state().phase() instanceof Phase.Standby
                  || (entry.event() instanceof LedgerEvent.PrimaryRevoked revoked
                      && revoked.acceptDataLoss()));
    }
    judged = ledger.all().stream().map(Entry::revision).max(Revision::compareTo).orElse(judged);
    return accepted;
  }

  private boolean isAsynchronous() {
    return !ledger
        .newest()
        .map(entry -> entry.state().isSynchronous())
        .orElseGet(() -> world.settings().mode().isSynchronous());
  }

  @Override
  public void acknowledged(NodeId node, TimelineId timeline, int row) {
    completeRestore();
    if (timeline.compareTo(newest) < 0 && !newestRows.get(row)) {
      if (ledger.isReplaced(timeline) || isAsynchronous() || ledger.isAsynchronousOn(timeline)) {
        lost++;
        return;
      }
      throw new Violation(
          "I2: %s on timeline %s acknowledged row %d, which timeline %s does not have"
              .formatted(node, timeline, row, newest));
    }
    if (isAsynchronous()) {
      loose.set(row);
    } else {
      promised.or(loose);
      loose.clear();
      promised.set(row);
    }
  }

  @Override
  public void read(NodeId node, BitSet rows) {
    completeRestore();
    TimelineId timeline = world.server(node).timeline();
    if (!isAsynchronous() && !ledger.isAsynchronousOn(timeline) && !ledger.isReplaced(timeline)) {
      promised.or(rows);
    }
  }

  /**
   * Checks that the current primary has every acknowledged row, except for the permitted losses.
   */
  public void atTheEnd() {
    completeRestore();
    for (Postgres server : world.servers()) {
      if (server.isWritable() && server.timeline().compareTo(newest) >= 0) {
        BitSet missing = (BitSet) promised.clone();
        missing.or(loose);
        missing.andNot(server.facts().rowsHere());
        if (!missing.isEmpty()) {
          throw new Violation("I2: at the end %s lacks %s".formatted(server.node(), missing));
        }
      }
    }
  }
}
