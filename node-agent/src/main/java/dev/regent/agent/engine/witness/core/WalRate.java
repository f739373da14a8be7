package dev.regent.agent.engine.witness.core;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;

/**
 * How fast the primary writes WAL, which decides whether and how long the relay rests (N13).
 *
 * @param position the primary's flush position at the time {@code at}
 */
public record WalRate(
    Lsn position, MonotonicTime at, long bytesPerSecond, MonotonicTime busyUntil) {
  private static final Duration WINDOW = Duration.ofSeconds(2);

  /** From this rate on, a WAL sender that wakes at each commit slows the clients down. */
  private static final long BUSY = 128 << 10;

  /** From this rate on, encrypting and storing the WAL does so too. */
  private static final long HIGH = 2 << 20;

  /** A primary counts as busy for this long, so that the relay rests between waves of load. */
  private static final Duration LULL = Duration.ofSeconds(10);

  private static final long BURST_BYTES = 2 << 20;

  public static WalRate unknown(MonotonicTime now) {
    return new WalRate(Lsn.ZERO, now, 0, now);
  }

  /** Returns the state after a new reading of the primary's flush position. */
  public WalRate seen(Lsn written, MonotonicTime now) {
    if (position.equals(Lsn.ZERO)) {
      return new WalRate(written, now, 0, now);
    }
    if (now.since(at).compareTo(WINDOW) < 0) {
      return this;
    }
    long rate = written.bytesSince(position) * 1000 / now.since(at).toMillis();
    return new WalRate(written, now, rate, rate >= BUSY ? now.plus(LULL) : busyUntil);
  }

  public boolean isBusy() {
    return at.isBefore(busyUntil);
  }

  /**
   * Returns whether a resting relay should send the WAL that has gathered behind the store's end.
   */
  public boolean needsBurst(Lsn stored, Lsn written) {
    return bytesPerSecond < HIGH && !stored.isAtLeast(written.roundDown(BURST_BYTES));
  }
}
