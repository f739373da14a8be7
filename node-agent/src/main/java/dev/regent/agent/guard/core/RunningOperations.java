package dev.regent.agent.guard.core;

import dev.regent.protocol.MonotonicTime;

/**
 * The operations that the guard process is running, recorded so that one does not undo another. One
 * of them is the scan, a search for processes in the data directory, with which an unarmed guard
 * finds servers that it must kill.
 *
 * @param starting whether the guard is starting a server, which a scan could mistake for a server
 *     that something else has started
 * @param promoting whether a signal to promote is being sent
 * @param kills the number of kills in progress, during which nothing is started
 * @param scanning whether a scan is in progress
 * @param nextScan when an unarmed guard scans next
 * @param epoch a counter that changes whenever an earlier scan's result becomes obsolete
 */
public record RunningOperations(
    boolean starting,
    boolean promoting,
    int kills,
    boolean scanning,
    MonotonicTime nextScan,
    long epoch) {
  static final RunningOperations IDLE =
      new RunningOperations(false, false, 0, false, MonotonicTime.ZERO, 0);

  RunningOperations withStarting(boolean is) {
    return new RunningOperations(is, promoting, kills, scanning, nextScan, epoch + 1);
  }

  RunningOperations withPromoting(boolean is) {
    return new RunningOperations(starting, is, kills, scanning, nextScan, epoch + 1);
  }

  RunningOperations withKills(int now) {
    return new RunningOperations(starting, promoting, now, scanning, nextScan, epoch);
  }

  RunningOperations withScan(boolean is, MonotonicTime next) {
    return new RunningOperations(starting, promoting, kills, is, next, epoch);
  }

  /** Requests a scan now, or as soon as one is possible. */
  RunningOperations scanFrom(MonotonicTime now) {
    return new RunningOperations(starting, promoting, kills, scanning, now, epoch);
  }

  RunningOperations nextEpoch() {
    return new RunningOperations(starting, promoting, kills, scanning, nextScan, epoch + 1);
  }
}
