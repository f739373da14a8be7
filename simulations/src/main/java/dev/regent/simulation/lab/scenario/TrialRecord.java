package dev.regent.simulation.lab.scenario;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * The stored outcome of one scenario.
 *
 * @param verdict passed, disturbed, failed or skipped. A disturbed run was safe but missed an
 *     expectation, possibly because the machine was short of CPU time.
 * @param why why it did not pass or was skipped; empty if it passed
 * @param real the summary of the run on real hosts; empty if it was skipped or aborted
 * @param probes further measurements; empty whenever {@code real} is
 */
public record TrialRecord(
    String scenario,
    String verdict,
    String why,
    Summary simulated,
    Optional<Summary> real,
    Optional<Probes> probes) {
  static final String SKIPPED = "skipped";

  /**
   * The outages of three test clients, the longest time for which the test process got no CPU, and
   * the time to recover, all in milliseconds. {@link LabOutcome.Measures} defines each.
   *
   * @param redundantAfterMs empty if the cluster did not become redundant again
   */
  record Probes(
      long byVipMs,
      long byHostsMs,
      long readsMs,
      long standstillMs,
      Optional<Long> redundantAfterMs) {
    private static Probes of(LabOutcome.Measures seen) {
      return new Probes(
          seen.byVip().toMillis(),
          seen.byHosts().toMillis(),
          seen.reads().toMillis(),
          seen.standstill().toMillis(),
          seen.redundantAfter().map(Duration::toMillis));
    }
  }

  static TrialRecord of(ScenarioOutcomes trial) {
    String id = trial.scenario().id();
    Summary simulated = Summary.of(trial.simulated().recording());
    return switch (trial.real()) {
      case ScenarioOutcomes.Ran(LabOutcome outcome) ->
          new TrialRecord(
              id,
              outcome.verdict().name().toLowerCase(Locale.ROOT),
              outcome.why(),
              simulated,
              Optional.of(Summary.of(outcome)),
              Optional.of(Probes.of(outcome.measures())));
      case ScenarioOutcomes.Skipped(String why) ->
          new TrialRecord(id, SKIPPED, why, simulated, Optional.empty(), Optional.empty());
      case ScenarioOutcomes.Broken(String why) ->
          new TrialRecord(id, "failed", why, simulated, Optional.empty(), Optional.empty());
    };
  }
}
