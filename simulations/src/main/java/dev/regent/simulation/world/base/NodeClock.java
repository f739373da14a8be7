package dev.regent.simulation.world.base;

import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.time.Instant;

/**
 * A machine's boot clock and wall clock. Both drift from virtual time at the same rate, and the
 * wall clock can also jump.
 */
public final class NodeClock {
  private static final Instant EPOCH = Instant.ofEpochSecond(1_800_000_000L);
  private static final long MILLION = 1_000_000L;

  private final Agenda agenda;
  private final long offset;
  private final long ratePpm;
  private Duration wallError = Duration.ZERO;

  /**
   * Creates a clock.
   *
   * @param ratePpm how much faster than virtual time the clock runs, in parts per million
   */
  public NodeClock(Agenda agenda, long offset, long ratePpm) {
    this.agenda = agenda;
    this.offset = offset;
    this.ratePpm = ratePpm;
  }

  public MonotonicTime now() {
    return new MonotonicTime(local(agenda.now()));
  }

  public Instant wall() {
    return EPOCH.plusNanos(local(agenda.now())).plus(wallError);
  }

  /** Returns the virtual time at which this clock shows {@code time} or slightly more. */
  public long virtualAt(MonotonicTime time) {
    long elapsed = time.nanos() - offset;
    long guess = elapsed - elapsed / (MILLION + ratePpm) * ratePpm;
    while (local(guess) < time.nanos()) {
      guess += Nanos.MICRO;
    }
    return guess;
  }

  /** Moves the wall clock. The boot clock is not affected. */
  public void jumpWall(Duration by) {
    wallError = wallError.plus(by);
  }

  private long local(long virtual) {
    return offset + virtual + virtual / MILLION * ratePpm;
  }
}
