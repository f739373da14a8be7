package dev.regent.simulation.bench.cost;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The resource usage of one system in one run. Times are in milliseconds, memory is in KiB, and
 * network traffic is in bytes.
 *
 * @param system the system's name in tables
 * @param run the run's number, from 1
 * @param measured the measurements; empty if the run did not finish
 * @param skipped what could not be measured here, and why
 * @param problems what went wrong, or why the system was not run
 */
public record ClusterCost(
    String system,
    int run,
    Optional<Measured> measured,
    List<String> skipped,
    List<String> problems) {
  public ClusterCost {
    skipped = List.copyOf(skipped);
    problems = List.copyOf(problems);
  }

  /**
   * The measurements.
   *
   * @param restMs how long the idle system was observed
   * @param hosts the usage of each host, by name
   * @param syncs empty if they could not be counted
   * @param failover empty if it could not be measured
   * @param standstillMs the longest time for which the measuring process got no CPU
   */
  public record Measured(
      long restMs,
      SortedMap<String, HostCost> hosts,
      Optional<Syncs> syncs,
      Optional<FailoverCost> failover,
      long standstillMs) {
    public Measured {
      hosts = new TreeMap<>(hosts);
    }
  }

  /**
   * The usage of one idle host.
   *
   * @param parts the usage of each component by name, including PostgreSQL
   * @param wire the traffic through eth0
   */
  public record HostCost(SortedMap<String, PartCost> parts, WireCost wire) {
    public HostCost {
      parts = new TreeMap<>(parts);
    }
  }

  /**
   * The usage of one component on a host.
   *
   * @param rssKib the sum of VmRSS, in which shared pages count for each process
   * @param pssKib the sum of PSS, in which shared pages are divided among the processes
   * @param restCpuMs the CPU time while idle
   */
  public record PartCost(int processes, long rssKib, long pssKib, long restCpuMs) {}

  /**
   * The bytes transferred while idle, including Ethernet headers.
   *
   * @param replicationIn the part of {@code in} on PostgreSQL's port
   * @param replicationOut the part of {@code out} on PostgreSQL's port
   */
  public record WireCost(long in, long out, long replicationIn, long replicationOut) {
    /**
     * Returns the bytes of all traffic that is not on PostgreSQL's port, in both directions. This
     * counts as the traffic of the HA software itself.
     */
    public long control() {
      return in + out - replicationIn - replicationOut;
    }
  }

  /**
   * The disk syncs while idle.
   *
   * @param counts the syncs by host and component, such as {@code a etcd}, without PostgreSQL
   */
  public record Syncs(SortedMap<String, Long> counts) {
    public Syncs {
      counts = new TreeMap<>(counts);
    }
  }

  /**
   * The CPU time of the remaining hosts, without PostgreSQL, after all processes on the primary's
   * host were killed.
   *
   * @param windowMs the length of the observation, from the kill
   * @param cpuMs the CPU time during the observation
   * @param movedAfterMs the time until another server reported being primary; empty if none did
   */
  public record FailoverCost(
      List<String> hosts, long windowMs, long cpuMs, Optional<Long> movedAfterMs) {
    public FailoverCost {
      hosts = List.copyOf(hosts);
    }
  }
}
