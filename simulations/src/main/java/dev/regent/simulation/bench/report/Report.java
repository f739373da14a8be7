package dev.regent.simulation.bench.report;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.regent.simulation.harness.os.CannotStart;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The results of the failover benchmark. Its JSON file has these fields.
 *
 * @param machine the machine's properties, by name
 * @param versions the programs' versions
 * @param settings each system's settings, by its name in tables
 * @param floorMs each measurement of PostgreSQL's own time to promote a caught-up standby
 * @param outcomes the outcomes in the order of measurement
 */
public record Report(
    SortedMap<String, String> machine,
    SortedMap<String, String> versions,
    SortedMap<String, String> settings,
    List<Long> floorMs,
    List<RunOutcome> outcomes) {
  /** The key of the start time among the machine's properties. */
  public static final String BEGUN = "begun at";

  public Report {
    machine = new TreeMap<>(machine);
    versions = new TreeMap<>(versions);
    settings = new TreeMap<>(settings);
    floorMs = List.copyOf(floorMs);
    outcomes = List.copyOf(outcomes);
  }

  /** Returns a copy with this outcome added. */
  public Report with(RunOutcome outcome) {
    List<RunOutcome> more = new ArrayList<>(outcomes);
    more.add(outcome);
    return new Report(machine, versions, settings, floorMs, more);
  }

  /** Returns a copy with another measurement of PostgreSQL's own promotion time. */
  public Report withFloor(long millis) {
    List<Long> more = new ArrayList<>(floorMs);
    more.add(millis);
    return new Report(machine, versions, settings, more, outcomes);
  }

  /**
   * Loads an earlier report to continue it. Runs that were not measured are dropped, so that they
   * are tried again.
   *
   * @param now the empty report with the current machine, versions and settings
   * @throws CannotStart if the file is not a report, or has other versions or settings
   */
  public static Report continued(Path file, Report now) {
    Report before = read(file);
    SortedMap<String, String> machine = new TreeMap<>(before.machine);
    machine.merge("continued at", now.machine.getOrDefault(BEGUN, "?"), "%s, %s"::formatted);
    return new Report(
        machine,
        both(file, before.versions, now.versions),
        both(file, before.settings, now.settings),
        before.floorMs,
        before.outcomes.stream().filter(outcome -> outcome.measured().isPresent()).toList());
  }

  /**
   * Joins several reports, ordered by run number. A run is left out if an earlier file already has
   * a measurement of the same run. Runs that failed to be measured are otherwise kept.
   *
   * @throws CannotStart if a file is not a report, or the versions or settings differ
   */
  public static Report joined(List<Path> files) {
    Report all = read(files.getFirst());
    for (Path file : files.subList(1, files.size())) {
      all = all.joined(file, read(file));
    }
    return all;
  }

  private Report joined(Path file, Report other) {
    SortedMap<String, String> machines = new TreeMap<>(machine);
    other.machine.forEach((what, value) ->
        machines.merge(what, value, (old, more) -> old.contains(more) ? old : old + "; " + more));
    Stream<RunOutcome> more =
        other.outcomes.stream()
            .filter(outcome -> !has(outcome.contender(), outcome.strike(), outcome.run()));
    return new Report(
        machines,
        both(file, versions, other.versions),
        both(file, settings, other.settings),
        Stream.concat(floorMs.stream(), other.floorMs.stream()).toList(),
        Stream.concat(outcomes.stream(), more)
            .sorted(Comparator.comparingInt(RunOutcome::run))
            .toList());
  }

  private static Report read(Path file) {
    try {
      return JsonReport.read(file, Report.class);
    } catch (IOException wrong) {
      throw new CannotStart(
          "%s: no results of regent bench failover to go on with: %s"
              .formatted(file, wrong.getMessage()),
          wrong);
    }
  }

  private static SortedMap<String, String> both(
      Path file, SortedMap<String, String> before, SortedMap<String, String> now) {
    SortedMap<String, String> both = new TreeMap<>(before);
    now.forEach((what, value) -> {
      String old = both.put(what, value);
      if (old != null && !old.equals(value)) {
        throw new CannotStart(
            "%s: measured with %s: %s; now it is %s; begin anew, or elsewhere with --out"
                .formatted(file, what, old, value));
      }
    });
    return both;
  }

  /** Returns whether every run of Regent was measured, without a lost row or two primaries. */
  @JsonIgnore
  public boolean isRegentWell() {
    return outcomes.stream()
        .filter(outcome -> outcome.system().equals(RunOutcome.REGENT))
        .allMatch(outcome ->
            outcome
                .measured()
                .filter(seen -> seen.lost() == 0 && seen.bothWritableMs() == 0)
                .isPresent());
  }

  /** Returns whether this run of a fault was measured. */
  public boolean has(String contender, FaultUnderLoad strike, int run) {
    return of(contender, strike)
        .anyMatch(outcome -> outcome.run() == run && outcome.measured().isPresent());
  }

  /** Returns the faults with their loads, in the order of their first appearance. */
  List<FaultUnderLoad> strikes() {
    return outcomes.stream().map(RunOutcome::strike).distinct().toList();
  }

  /** Returns the systems with their settings, in the order of their first appearance. */
  List<String> contenders() {
    return outcomes.stream().map(RunOutcome::contender).distinct().toList();
  }

  Stream<RunOutcome> of(String contender, FaultUnderLoad strike) {
    return outcomes.stream()
        .filter(outcome -> outcome.contender().equals(contender))
        .filter(outcome -> outcome.strike().equals(strike));
  }

  /** Returns the contents of the JSON file. */
  public String json() {
    return JsonReport.of(this);
  }
}
