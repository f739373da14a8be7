package dev.regent.agent.tool.drill;

import java.time.Duration;
import java.util.BitSet;

/**
 * What the {@link DrillClient} has seen: its acknowledged rows, its errors and its longest wait.
 */
final class CommitLog {
  private final BitSet acknowledged = new BitSet();
  private long lastCommitNanos;
  private long longestGapNanos;
  private int errors;
  private boolean hasRecovered;

  CommitLog(long nanos) {
    this.lastCommitNanos = nanos;
  }

  /** Starts the measurement of the next fault. The acknowledged rows are kept. */
  synchronized void reset() {
    longestGapNanos = 0;
    errors = 0;
    hasRecovered = false;
  }

  synchronized void committed(int row, long nanos) {
    acknowledged.set(row);
    longestGapNanos = Math.max(longestGapNanos, nanos - lastCommitNanos);
    lastCommitNanos = nanos;
    hasRecovered = errors > 0;
  }

  synchronized void failed() {
    errors++;
    hasRecovered = false;
  }

  /** Returns whether there was an error, and a commit after the last error. */
  synchronized boolean hasRecovered() {
    return hasRecovered;
  }

  synchronized Duration outage() {
    return Duration.ofNanos(longestGapNanos);
  }

  synchronized int errors() {
    return errors;
  }

  synchronized BitSet acknowledged() {
    return (BitSet) acknowledged.clone();
  }

  /** Forgets rows that were reported as lost, so that the next fault is not blamed for them. */
  synchronized void forget(BitSet rows) {
    acknowledged.andNot(rows);
  }
}
