package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;

/**
 * The operations that the guard process is running, so that one does not undo another.
 *
 * @param starting whether a server is being started, which a scan could mistake for a foreign one
 * @param promoting whether a signal to promote is being sent
 * @param kills the number of kills in progress, during which nothing is started
 * @param scanning whether a scan is in progress
 * @param nextScan when an unarmed guard scans next
 * @param epoch a counter that changes whenever an earlier scan's result becomes obsolete
 */
public record Work(
    boolean starting,
    boolean promoting,
    int kills,
    boolean scanning,
    MonotonicTime nextScan,
    long epoch) {
  static final Work IDLE = new Work(false, false, 0, false, MonotonicTime.ZERO, 0);

  Work withStarting(boolean is) {
    return new Work(is, promoting, kills, scanning, nextScan, epoch + 1);
  }

  Work withPromoting(boolean is) {
    return new Work(starting, is, kills, scanning, nextScan, epoch + 1);
  }

  Work withKills(int now) {
    return new Work(starting, promoting, now, scanning, nextScan, epoch);
  }

  Work withScan(boolean is, MonotonicTime next) {
    return new Work(starting, promoting, kills, is, next, epoch);
  }

  /** Requests a scan now, or as soon as one is possible. */
  Work scanFrom(MonotonicTime now) {
    return new Work(starting, promoting, kills, scanning, now, epoch);
  }

  Work nextEpoch() {
    return new Work(starting, promoting, kills, scanning, nextScan, epoch + 1);
  }
}
