package dev.regent.simulation.harness.probes;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.List;

/** Computes how long a client could not write. */
public final class Outage {
  /**
   * The shortest gap that counts as an outage. It is five times the client's usual interval of 20
   * ms between writes. A shorter gap only indicates a busy machine.
   */
  static final Duration NOTICEABLE = Duration.ofMillis(100);

  private Outage() {}

  /**
   * Returns the longest gap between consecutive acknowledgements that ends after the fault. The
   * client's normal pause between two writes is not subtracted. The first gap starts at the last
   * acknowledgement before the fault, and the last gap extends to {@code end}. The result is zero
   * if it is less than {@link #NOTICEABLE}.
   *
   * @param commits the commits in order of time; those at or after the end do not count
   */
  public static Duration longest(List<Commit> commits, MonotonicTime fault, MonotonicTime end) {
    Duration longest = Duration.ZERO;
    MonotonicTime last = fault;
    for (Commit commit : commits) {
      MonotonicTime now = commit.acknowledged();
      if (now.isAtLeast(end)) {
        break;
      }
      if (now.isAtLeast(fault)) {
        longest = max(longest, now.since(last));
      }
      last = now;
    }
    longest = max(longest, end.since(last));
    return longest.compareTo(NOTICEABLE) < 0 ? Duration.ZERO : longest;
  }

  private static Duration max(Duration a, Duration b) {
    return a.compareTo(b) >= 0 ? a : b;
  }
}
