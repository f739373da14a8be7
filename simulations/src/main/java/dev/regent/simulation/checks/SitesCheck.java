package dev.regent.simulation.checks;

import dev.regent.config.settings.check.Violation;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.BitSet;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Checks three rules across two sites in a synchronous mode: at most one server is writable (I1),
 * no acknowledged row is lost (I2), and no timeline begins twice (S5). In a forced move, an
 * operator makes the standby site take over and accepts the loss of data. The first two rules are
 * suspended from then until one site follows the other again (X3).
 */
public final class SitesCheck implements Inspector {
  private final OnePrimary first;
  private final OnePrimary second;
  private final BitSet promised = new BitSet();
  private final SortedSet<TimelineId> begun = new TreeSet<>();
  private boolean isForced;
  private int lost;

  public SitesCheck(World first, World second) {
    this.first = new OnePrimary(first);
    this.second = new OnePrimary(second);
  }

  @Override
  public void happened() {
    if (!isForced && first.hasPrimary() && second.hasPrimary()) {
      throw new Violation("X1: both sites have a writable server");
    }
  }

  @Override
  public void acknowledged(NodeId node, TimelineId timeline, int row) {
    promised.set(row);
  }

  @Override
  public void promoted(NodeId node, TimelineId timeline, BitSet rows) {
    if (!begun.add(timeline)) {
      throw new Violation("X4: timeline %s begins again, at %s".formatted(timeline, node));
    }
    // A frozen machine that wakes up can complete a promotion that has been superseded, so only the
    // newest timeline is checked.
    if (!isForced && timeline.equals(begun.last())) {
      requireAll(node, rows);
    }
  }

  /** Notes that an operator has accepted the loss of data. */
  public void forced() {
    isForced = true;
  }

  /**
   * Checks that the primary has every acknowledged row, once one site follows the other. Rows that
   * a forced move gave up are only counted.
   */
  public void settledOn(Postgres primary) {
    BitSet rows = primary.facts().rowsHere();
    if (isForced) {
      lost += missingIn(rows);
      promised.and(rows);
      isForced = false;
    }
    requireAll(primary.node(), rows);
  }

  /** Returns how many acknowledged rows forced moves have given up. */
  public int lost() {
    return lost;
  }

  private void requireAll(NodeId node, BitSet rows) {
    if (missingIn(rows) > 0) {
      throw new Violation(
          "X2: the primary %s lacks %d acknowledged rows".formatted(node, missingIn(rows)));
    }
  }

  private int missingIn(BitSet rows) {
    return (int) promised.stream().filter(row -> !rows.get(row)).count();
  }
}
