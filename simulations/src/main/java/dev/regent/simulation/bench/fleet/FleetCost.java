package dev.regent.simulation.bench.fleet;

import java.util.List;
import java.util.Optional;

/**
 * The resource usage of one witness with many database clusters. Times are in milliseconds, and
 * memory is in KiB.
 *
 * @param heapMib the witness's maximum heap size
 * @param measured the measurements; empty if the run did not finish
 * @param problems what went wrong, or why it was not run
 */
public record FleetCost(
    int databases, int run, int heapMib, Optional<Measured> measured, List<String> problems) {
  public FleetCost {
    problems = List.copyOf(problems);
  }

  /**
   * The measurements. The witness is first observed while idle. Then the host that runs all the
   * primaries fails, so that every database cluster has to fail over.
   *
   * @param readyMs the time from the start until every database cluster was redundant
   * @param rest the usage of the idle witness
   * @param failover the failover times; empty unless all database clusters failed over in time
   * @param moved how many database clusters failed over
   * @param witnessCpuMs the witness's CPU time from the host's failure until the last failover
   * @param rssAfterKib the witness's resident memory after the failovers
   * @param standstillMs the longest time for which the measuring process got no CPU
   * @param lagMs how far the simulated data nodes fell behind real time, after they were ready
   */
  public record Measured(
      long readyMs,
      Rest rest,
      Optional<Failover> failover,
      int moved,
      long witnessCpuMs,
      long rssAfterKib,
      long standstillMs,
      long lagMs) {}

  /**
   * The usage of the idle witness.
   *
   * @param windowMs how long it was observed
   * @param wireBytes the traffic through its eth0, in both directions
   * @param simulatorCpuMs the simulated nodes' CPU time, which shows how busy the machine was
   */
  public record Rest(
      long windowMs, long rssKib, long pssKib, long cpuMs, long wireBytes, long simulatorCpuMs) {
    /** Returns the CPU usage as a percentage of one core. */
    public double cpuPercent() {
      return 100.0 * cpuMs / windowMs;
    }
  }

  /**
   * The times from the failure of the primaries' host until the new primaries acknowledged a write.
   */
  public record Failover(long firstMs, long medianMs, long lastMs) {
    /** Returns the time between the first and the last failover. */
    public long spreadMs() {
      return lastMs - firstMs;
    }
  }
}
