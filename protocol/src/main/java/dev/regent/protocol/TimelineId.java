package dev.regent.protocol;

/** A PostgreSQL timeline. Each promotion starts a new one, and zero means unknown. */
public record TimelineId(int number) implements Comparable<TimelineId> {
  public static final TimelineId NONE = new TimelineId(0);

  /**
   * The number of timelines that a disaster recovery skips (L9). The ledger reserves a new timeline
   * number for each promotion, and the lost nodes may have reserved some that neither the surviving
   * node nor the backup has recorded. Regent assumes that there are at most this many.
   */
  public static final int UNSEEN = 10;

  public TimelineId {
    Invariants.require(number >= 0, "timeline >= 0");
  }

  public TimelineId next() {
    return new TimelineId(number + 1);
  }

  /** Returns the highest timeline that lost nodes may have reserved after this one (L9). */
  public TimelineId withUnseen() {
    return new TimelineId(number + UNSEEN);
  }

  // Written by hand, because a record's generated equals is slow without the optimizing JIT
  // compiler, and commits that are relayed to the witness wait for this comparison.
  @Override
  public boolean equals(Object other) {
    return other instanceof TimelineId that && number == that.number;
  }

  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public int compareTo(TimelineId other) {
    return Integer.compare(number, other.number);
  }

  public static TimelineId max(TimelineId a, TimelineId b) {
    return a.compareTo(b) >= 0 ? a : b;
  }

  @Override
  public String toString() {
    return Integer.toString(number);
  }
}
