package dev.regent.protocol;

/** A PostgreSQL timeline. Each promotion starts a new one, and zero means unknown. */
public record TimelineId(int number) implements Comparable<TimelineId> {
  public static final TimelineId NONE = new TimelineId(0);

  /**
   * The assumed maximum number of timelines that lost nodes may have reserved without the surviving
   * node or the backup recording it (L9).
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
