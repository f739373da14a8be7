package dev.regent.simulation.lab.scenario;

import dev.regent.simulation.harness.os.StallDetector;
import dev.regent.simulation.scenario.Claim;
import dev.regent.simulation.scenario.Judge;
import dev.regent.simulation.scenario.Recording;
import dev.regent.simulation.scenario.Scenario;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The outcome of a scenario on real hosts.
 *
 * @param findings whether each expectation of the scenario was met, and what was seen
 * @param unsettled what the cluster still lacked for redundancy when it should have recovered
 * @param measures the measurements of the test clients
 */
record LabOutcome(
    Scenario scenario,
    Recording recording,
    List<Judge.Finding> findings,
    Optional<String> unsettled,
    Measures measures) {
  private static final Set<Claim> SAFETY =
      EnumSet.of(Claim.ONE_PRIMARY, Claim.TWO_AT_MOST, Claim.NOTHING_LOST, Claim.LOSES_AT_MOST);

  LabOutcome {
    findings = List.copyOf(findings);
  }

  /**
   * The measurements of the test clients. Outages are measured until the scenario ends. After that,
   * the lab repairs all remaining faults and waits for the cluster to recover.
   *
   * @param byVip the longest outage of the client that writes through the VIP
   * @param byHosts the longest outage of the client with a multi-host connection string
   * @param reads the longest outage of the client that only reads
   * @param dualWritable how long two nodes acknowledged commits at once
   * @param lost the number of acknowledged rows that the primary lacks, or -1 if unknown
   * @param redundantAfter the time until the cluster was redundant again. It is counted from the
   *     last step if the cluster was redundant when the scenario ended, and otherwise from the
   *     repair.
   * @param standstill the longest time for which this process got no CPU
   * @param vipHolders the VIP's holders as a client saw them, each as a time and a host, such as
   *     {@code 0s a}
   */
  record Measures(
      Duration byVip,
      Duration byHosts,
      Duration reads,
      Duration dualWritable,
      int lost,
      Optional<Duration> redundantAfter,
      Duration standstill,
      List<String> vipHolders) {
    Measures {
      vipHolders = List.copyOf(vipHolders);
    }
  }

  /** What the run proves. */
  enum Verdict {
    /** All expectations were met. */
    PASSED,
    /**
     * The run missed an expectation that does not concern safety, but this process also got no CPU
     * for a while. That stall may be the cause, so the run proves nothing.
     */
    DISTURBED,
    FAILED
  }

  Verdict verdict() {
    if (unmet().isEmpty() && isSound()) {
      return Verdict.PASSED;
    }
    boolean safe = isSound() && unmet().stream().noneMatch(LabOutcome::isOfSafety);
    return safe && measures.standstill().compareTo(StallDetector.LONG) >= 0
        ? Verdict.DISTURBED
        : Verdict.FAILED;
  }

  /**
   * Returns whether no invariant was broken and the cluster recovered. A run that fails either
   * condition counts as failed even if the machine stalled.
   */
  private boolean isSound() {
    return recording.broken().isEmpty() && unsettled.isEmpty();
  }

  /** Returns the findings whose expectations were not met. */
  List<Judge.Finding> unmet() {
    return findings.stream().filter(finding -> !finding.met()).toList();
  }

  private static boolean isOfSafety(Judge.Finding finding) {
    return SAFETY.contains(finding.expectation().claim());
  }

  /** Returns why the run did not pass, or an empty string if it did. */
  String why() {
    Stream<String> unmet =
        unmet().stream()
            .map(finding -> "%s: %s".formatted(finding.expectation().text(), finding.seen()));
    return Stream.of(
            recording.broken().stream(),
            unsettled.stream().map(missing -> "not healthy after 90 s: " + missing),
            unmet)
        .flatMap(each -> each)
        .collect(Collectors.joining("; "));
  }
}
