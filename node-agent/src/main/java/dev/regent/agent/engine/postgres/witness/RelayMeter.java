package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.witness.store.Receipt;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.witness.RelayReport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Measures the {@link Relay} for the status: the rate of WAL, and the median times of recent
 * flushes.
 */
final class RelayMeter {
  private static final int SAMPLES = 15;
  private static final long SMALL_BYTES = 32 << 10;
  private static final Duration PERIOD = Duration.ofMinutes(1);
  private final Deque<Duration> roundTrips = new ArrayDeque<>();
  private final Deque<Duration> flushTimes = new ArrayDeque<>();
  private final Deque<Written> periods = new ArrayDeque<>();
  private Optional<Receipt> receipt = Optional.empty();
  private long bytesPerSecond;
  private long activeAt;
  private Lsn written = Lsn.ZERO;
  private Lsn confirmed = Lsn.ZERO;

  private record Written(Lsn position, MonotonicTime at) {}

  synchronized void connected(long nanos) {
    activeAt = nanos;
  }

  synchronized void continuesAt(Lsn position) {
    confirmed = position;
  }

  /** Records the store's position, and returns whether it has advanced or no WAL is waiting. */
  synchronized boolean confirmed(Lsn position, long nanos) {
    boolean isProgress = !confirmed.isAtLeast(position) || position.isAtLeast(written);
    confirmed = position;
    activeAt = isProgress ? nanos : activeAt;
    return isProgress;
  }

  synchronized void flushed(Receipt next, long bytes, Duration took) {
    receipt = Optional.of(next);
    if (bytes <= SMALL_BYTES) {
      add(roundTrips, took.minus(next.flushTime()));
    }
    if (bytes > 0) {
      add(flushTimes, next.flushTime());
    }
  }

  /**
   * Records the primary's position, and updates the WAL rate, which covers the last one to two
   * minutes.
   */
  synchronized void written(Lsn position, MonotonicTime now) {
    written = position;
    if (periods.isEmpty() || now.since(periods.getLast().at()).compareTo(PERIOD) >= 0) {
      periods.add(new Written(position, now));
    }
    if (periods.size() > 2) {
      periods.removeFirst();
    }
    Written first = periods.getFirst();
    bytesPerSecond =
        position.bytesSince(first.position()) / Math.max(1, now.since(first.at()).toSeconds());
  }

  /** Returns when the relay last connected or made progress. */
  synchronized long activeAt() {
    return activeAt;
  }

  /** Returns whether a median of the flush time would rest on too few samples. */
  synchronized boolean needsSamples() {
    return flushTimes.size() < SAMPLES / 2;
  }

  synchronized Optional<RelayReport.Usage> usage() {
    return receipt.map(last ->
        new RelayReport.Usage(
            last.bytes(),
            last.roomBytes(),
            bytesPerSecond,
            Optional.of(roundTrips).filter(_ -> !needsSamples()).map(RelayMeter::median),
            Optional.of(flushTimes).filter(_ -> !needsSamples()).map(RelayMeter::median)));
  }

  private static void add(Deque<Duration> samples, Duration next) {
    samples.add(next);
    if (samples.size() > SAMPLES) {
      samples.removeFirst();
    }
  }

  private static Duration median(Deque<Duration> samples) {
    return samples.stream().sorted().toList().get(samples.size() / 2);
  }
}
