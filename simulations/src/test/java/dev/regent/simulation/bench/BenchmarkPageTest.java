package dev.regent.simulation.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.bench.cost.IdleUsage;
import dev.regent.simulation.bench.report.Report;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.bench.run.BenchFaults;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BenchmarkPageTest {
  private static final Report EMPTY =
      new Report(
          new TreeMap<>(Map.of("cores", "2", Report.BEGUN, "2026-01-02T03:04:05Z")),
          new TreeMap<>(Map.of("patroni", "patroni 4.0.7", "etcd", "etcd Version: 3.5.16")),
          new TreeMap<>(),
          List.of(),
          List.of());

  @Test
  void showsTheMedianTheRangeAndTheNumberOfRuns() {
    assertThat(page(run("regent", 400, 0), run("regent", 900, 0), run("regent", 500, 0)))
        .contains(
            "| Planned switchover (`switchover`) | 0.50 (0.40–0.90) in 3 runs | not measured |")
        .contains("Regent lost no acknowledged commit, and never had two writable servers.")
        .contains("Patroni was not measured.");
  }

  @Test
  void theShortestTimingsHaveRowsOfTheirOwn() {
    assertThat(page(machineLost("default", 4000), machineLost("lan", 800)))
        .contains("(`node-killed`) | 4.00 in 1 run | not measured |\n")
        .contains("(`node-killed`), shortest timings | 0.80 in 1 run | not measured |\n");
  }

  @Test
  void showsLostCommitsAndRunsThatCouldNotBeChecked() {
    assertThat(page(run("regent", 400, 2), run("regent", 400, -1)))
        .contains("Regent lost **2 acknowledged commits** (**1 run could not be checked**)");
  }

  @Test
  void showsTwoWritableServersStallsAndFailedRuns() {
    var split = new RunOutcome.Measured(400, 1500, 0, 9, Optional.empty(), "a", "b", 300);
    assertThat(
            page(run("patroni", Optional.of(split)), run("regent", Optional.empty(), "no start")))
        .contains("had **two writable servers for 1.50 s**")
        .contains("- patroni, `switchover`, run 1: the measuring process stalled for 0.30 s")
        .contains("- regent, `switchover`, run 1: no start")
        .doesNotContain("became redundant again");
  }

  @Test
  void namesTheVersionsAndTheFaultsThatWereLeftOut() {
    assertThat(page(run("regent", 400, 0)))
        .contains("Patroni 4.0.7 and etcd 3.5.16", "one run on 2026-01-02,")
        .contains("leaves out these faults: `postmaster-killed`, `node-killed`, ")
        .contains("| Memory on all three hosts | 600 MiB | not measured |")
        .doesNotContain("{{");
  }

  @Test
  void hasATitleAndADescriptionForEveryFault() {
    for (String fault : BenchFaults.names()) {
      var run =
          new RunOutcome("regent", "", "", fault, Optional.empty(), 1, Optional.empty(), List.of());
      assertThat(page(run)).contains("\n| `%s` | ".formatted(fault)).doesNotContain("| null (");
    }
  }

  private static RunOutcome machineLost(String settings, long outageMs) {
    var measured = run("regent", outageMs, 0).measured();
    return new RunOutcome(
        "regent", settings, "sync", "node-killed", Optional.empty(), 1, measured, List.of());
  }

  private static String page(RunOutcome... runs) {
    Report report = EMPTY;
    for (RunOutcome run : runs) {
      report = report.with(run);
    }
    var usage = new TreeMap<>(Map.of("regent", new IdleUsage(600, 180, 15, 17)));
    return new BenchmarkPage(report, usage, 30).markdown();
  }

  private static RunOutcome run(String system, long outageMs, int lost) {
    return run(
        system,
        Optional.of(new RunOutcome.Measured(outageMs, 0, lost, 9, Optional.of(1L), "a", "b", 5)));
  }

  private static RunOutcome run(
      String system, Optional<RunOutcome.Measured> measured, String... problems) {
    return new RunOutcome(
        system, "default", "sync", "switchover", Optional.empty(), 1, measured, List.of(problems));
  }
}
