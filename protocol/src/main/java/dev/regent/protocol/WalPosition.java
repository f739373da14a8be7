package dev.regent.protocol;

import java.util.Comparator;

/**
 * A position on a timeline. Positions are ordered by timeline first and then by LSN, which is also
 * how a failover ranks the candidates for promotion (S2).
 */
public record WalPosition(TimelineId timeline, Lsn lsn) implements Comparable<WalPosition> {
  public static final WalPosition NONE = new WalPosition(TimelineId.NONE, Lsn.ZERO);

  private static final Comparator<WalPosition> ORDER =
      Comparator.comparing(WalPosition::timeline).thenComparing(WalPosition::lsn);

  // The record's generated equals is slow without the optimizing JIT compiler, and commits that are
  // relayed to the witness wait for this comparison.
  @Override
  public boolean equals(Object other) {
    return other instanceof WalPosition that
        && lsn.equals(that.lsn)
        && timeline.equals(that.timeline);
  }

  @Override
  public int hashCode() {
    return 31 * timeline.hashCode() + lsn.hashCode();
  }

  @Override
  public int compareTo(WalPosition other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return "TL" + timeline + " " + lsn;
  }
}
