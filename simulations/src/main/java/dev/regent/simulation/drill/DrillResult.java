package dev.regent.simulation.drill;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Outage;
import java.util.List;
import java.util.Optional;

/**
 * The result of one drill, which injects one fault into a running cluster. The record's components
 * are the fields of the JSON file.
 *
 * @param fault see {@link Fault#name}
 * @param variant see {@link Fault#variant}
 * @param load see {@link Load#name}
 * @param run the number of the pass through all faults, counted from 1
 * @param outageMs the longest time for which the client could not write; see {@link Outage}
 * @param dualWritableMs how long two nodes were writable at once; see {@link DualWrites}
 * @param lostAckedWrites the number of rows acknowledged in this or an earlier drill that the
 *     primary lacks now, or -1 if that could not be checked
 * @param redundantAfterMs the time from the fault until redundancy; empty if that took too long
 * @param ackedWrites how many rows were acknowledged during this drill
 * @param problems other problems, as sentences; none in a drill that passed
 */
public record DrillResult(
    String fault,
    String variant,
    String load,
    int run,
    long outageMs,
    long dualWritableMs,
    int lostAckedWrites,
    String oldPrimary,
    String newPrimary,
    Optional<Long> redundantAfterMs,
    int ackedWrites,
    List<String> problems) {
  public DrillResult {
    problems = List.copyOf(problems);
  }

  /** Returns the result of a drill that could not begin. */
  static DrillResult impossible(Drill.Strike strike, int run, String why) {
    return new DrillResult(
        strike.fault().name(),
        strike.fault().variant(),
        strike.load().name(),
        run,
        0,
        0,
        0,
        "none",
        "none",
        Optional.empty(),
        0,
        List.of(why));
  }

  /**
   * Returns true if no row was lost, two nodes were never writable at once, the cluster became
   * redundant again, and no other problem occurred.
   */
  @JsonIgnore
  public boolean isPassed() {
    return lostAckedWrites == 0
        && dualWritableMs == 0
        && redundantAfterMs.isPresent()
        && problems.isEmpty();
  }
}
