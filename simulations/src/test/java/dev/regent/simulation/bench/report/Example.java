package dev.regent.simulation.bench.report;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Sample reports. */
final class Example {
  private Example() {}

  /** Returns a report with a good and a bad run of one fault, and a run that could not start. */
  static Report report() {
    Report empty =
        new Report(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), List.of(310L), List.of());
    return empty
        .with(ran("regent", 1, new RunOutcome.Measured(400, 0, 0, 900, of(2_000), "a", "b", 5)))
        .with(
            ran("patroni", 1, new RunOutcome.Measured(900, 31_900, 1559, 99, none(), "a", "b", 5)))
        .with(ran("regent", 2, new RunOutcome.Measured(600, 0, 0, 900, of(3_000), "b", "b", 300)))
        .with(
            new RunOutcome(
                "patroni",
                "default",
                "sync",
                "daemon-frozen",
                Optional.empty(),
                2,
                Optional.empty(),
                List.of("it did not start: <no> etcd & so on")));
  }

  private static RunOutcome ran(String system, int run, RunOutcome.Measured measured) {
    return new RunOutcome(
        system,
        "default",
        "sync",
        "daemon-frozen",
        Optional.empty(),
        run,
        Optional.of(measured),
        List.of());
  }

  private static Optional<Long> of(long millis) {
    return Optional.of(millis);
  }

  private static Optional<Long> none() {
    return Optional.empty();
  }
}
