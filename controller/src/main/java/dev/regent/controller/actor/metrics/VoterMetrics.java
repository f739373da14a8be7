package dev.regent.controller.actor.metrics;

import java.util.concurrent.atomic.LongAdder;

/**
 * What the actors of one database measure, since the daemon started. Any thread may add and read.
 *
 * @param journal how long an event took to be on disk
 * @param renewals from asking for the lease until a majority gave it and the guard had it
 * @param fences how often the agent killed its server to end its right to write (H2)
 * @param changes how often and why the primary changed, and how long that took
 */
public record VoterMetrics(
    Latencies journal, Latencies renewals, LongAdder fences, ChangeCounts changes) {
  /** Nothing yet. */
  public VoterMetrics() {
    this(new Latencies(), new Latencies(), new LongAdder(), new ChangeCounts());
  }
}
