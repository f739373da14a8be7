package dev.regent.simulation.bench.cost;

import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.harness.hosts.LabHosts;
import java.time.Duration;
import java.util.Objects;

/**
 * The resources that an idle system uses on its three hosts, without PostgreSQL.
 *
 * @param memoryMib the resident memory on all hosts
 * @param witnessMemoryMib the resident memory on the host that has no PostgreSQL
 * @param cpuPercent the CPU time on all hosts, as a percentage of one core
 * @param trafficKbPerSecond the average traffic of a host, without replication
 */
public record IdleUsage(
    double memoryMib, double witnessMemoryMib, double cpuPercent, double trafficKbPerSecond) {

  /**
   * Measures a running system.
   *
   * @throws dev.regent.simulation.harness.os.DrillFailed if the system does not become ready
   */
  public static IdleUsage measure(LabHosts hosts, Contender system, Duration window) {
    ClusterCost.Measured measured = ClusterMeasurement.atRest(hosts, system, window);
    return new IdleUsage(
        ClusterCostTable.rss(measured),
        ClusterCostTable.rss(Objects.requireNonNull(measured.hosts().get(hosts.witness().name()))),
        ClusterCostTable.restPercent(measured),
        ClusterCostTable.controlRate(measured));
  }
}
