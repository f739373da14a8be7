package dev.regent.simulation.bench.cost;

import dev.regent.simulation.bench.fleet.FleetCost;
import dev.regent.simulation.bench.report.JsonReport;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The results of the resource usage benchmark. Its JSON file has these fields.
 *
 * @param machine the machine's properties, by name
 * @param versions the programs' versions
 * @param settings each system's settings
 * @param cells the results for single clusters, in the order of measurement
 * @param fleets the results for many database clusters on one witness, in the order of measurement
 */
public record CostReport(
    SortedMap<String, String> machine,
    SortedMap<String, String> versions,
    SortedMap<String, String> settings,
    List<ClusterCost> cells,
    List<FleetCost> fleets) {
  public CostReport {
    machine = new TreeMap<>(machine);
    versions = new TreeMap<>(versions);
    settings = new TreeMap<>(settings);
    cells = List.copyOf(cells);
    fleets = List.copyOf(fleets);
  }

  /** Returns a copy with this result added. */
  public CostReport with(ClusterCost cluster) {
    List<ClusterCost> more = new ArrayList<>(cells);
    more.add(cluster);
    return new CostReport(machine, versions, settings, more, fleets);
  }

  /** Returns a copy with this result added. */
  public CostReport with(FleetCost fleet) {
    List<FleetCost> more = new ArrayList<>(fleets);
    more.add(fleet);
    return new CostReport(machine, versions, settings, cells, more);
  }

  /** Returns the systems in the order of their first measurement. */
  List<String> systems() {
    return cells.stream().map(ClusterCost::system).distinct().toList();
  }

  /** Returns a system's measurements, one for each finished run. */
  List<ClusterCost.Measured> of(String system) {
    return cells.stream()
        .filter(cluster -> cluster.system().equals(system))
        .flatMap(cluster -> cluster.measured().stream())
        .toList();
  }

  /** Returns whether all requested measurements of Regent finished. */
  public boolean isRegentMeasured() {
    return cells.stream()
            .filter(cluster -> cluster.system().startsWith("regent"))
            .allMatch(cluster -> cluster.measured().isPresent())
        && fleets.stream().allMatch(fleet -> fleet.measured().isPresent());
  }

  /** Returns the contents of the JSON file. */
  public String json() {
    return JsonReport.of(this);
  }
}
