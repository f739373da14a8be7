package dev.regent.agent.engine.postgres.health.core;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Distinguishes stalled commits from a busy server, on which some commit is always waiting (Q12). A
 * warning begins when a single commit has waited for {@link #TOLERATED}. PostgreSQL does not record
 * when a wait began, so the waits are tracked from sample to sample.
 *
 * @param waits the waits of the last sample, each under a key that no later wait reuses
 * @param longest the time since the oldest of those waits was first seen
 * @param worst the longest wait since the warning began, or nothing while there is no warning
 */
public record CommitWaits(
    NavigableMap<String, Wait> waits, Duration longest, Optional<Duration> worst) {
  public static final CommitWaits NONE =
      new CommitWaits(Collections.emptyNavigableMap(), Duration.ZERO, Optional.empty());

  private static final Duration TOLERATED = Duration.ofSeconds(5);

  /**
   * One waiting commit.
   *
   * @param since when the wait was first seen
   * @param flushed the end of the primary's WAL at that time. The wait ends at the latest when the
   *     synchronous standbys confirm this position.
   */
  public record Wait(String key, MonotonicTime since, Lsn flushed) {}

  /** Returns the state after a sample that found the waits with these keys. */
  public CommitWaits after(List<String> keys, Lsn flushed, MonotonicTime now) {
    NavigableMap<String, Wait> next = new TreeMap<>();
    keys.forEach(key -> next.put(key, waits.getOrDefault(key, new Wait(key, now, flushed))));
    Duration lasted = oldest(next).map(one -> now.since(one.since())).orElse(Duration.ZERO);
    // The warning survives one sample in which all waits are new, so that a series of slow commits
    // raises a single warning.
    boolean goesOn = !keys.isEmpty() && (lasted.isPositive() || longest.isPositive());
    return new CommitWaits(
        Collections.unmodifiableNavigableMap(next),
        lasted,
        worst
            .filter(before -> goesOn && before.compareTo(lasted) > 0)
            .or(() -> Optional.of(lasted).filter(_ -> lasted.compareTo(TOLERATED) >= 0)));
  }

  public Optional<Wait> oldest() {
    return oldest(waits);
  }

  private static Optional<Wait> oldest(NavigableMap<String, Wait> among) {
    return among.values().stream().min(Comparator.comparing(Wait::since));
  }
}
