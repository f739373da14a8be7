package dev.regent.controller.actor.metrics;

import java.util.concurrent.atomic.LongAdder;

/**
 * What the actors of one database have measured since the daemon started. It is thread-safe.
 *
 * @param journal how long it took to write an event to disk
 * @param renewals the time from a lease request until a majority had granted it and the guard had
 *     been given the new deadline
 * @param fences how often the agent killed its server to end its right to write (H2)
 * @param changes how often and why the primary changed, and how long that took
 */
public record VoterMetrics(
    Latencies journal, Latencies renewals, LongAdder fences, ChangeCounts changes) {
  /** Creates empty metrics. */
  public VoterMetrics() {
    this(new Latencies(), new Latencies(), new LongAdder(), new ChangeCounts());
  }
}
