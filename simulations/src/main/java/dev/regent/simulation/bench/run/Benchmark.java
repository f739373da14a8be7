package dev.regent.simulation.bench.run;

import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.harness.hosts.Disks;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.hosts.LabSetup;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.load.Loads;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs all faults on all systems. Every system has its first run before any has its second, so that
 * changes in the machine's load affect them all.
 */
public final class Benchmark {
  /**
   * Limits how often a system is started in one run, to this number times the number of faults. A
   * system is set up and started again for the remaining faults whenever a fault has left it
   * broken.
   */
  private static final int STARTS_MAX_PER_FAULT = 2;

  private final LabSetup site;
  private final Wanted wanted;
  private final Started started;
  private final Consumer<RunOutcome> hears;
  private final Set<ComparedSystem> failedLastStart = new HashSet<>();

  public Benchmark(LabSetup site, Wanted wanted, Consumer<RunOutcome> hears) {
    this(site, wanted, hears, (_, _, _) -> {});
  }

  public Benchmark(LabSetup site, Wanted wanted, Consumer<RunOutcome> hears, Started started) {
    this.started = started;
    this.site = site;
    this.wanted = wanted;
    this.hears = hears;
  }

  /** Decides whether a run of a fault still needs to be measured. */
  public interface Wanted {
    boolean is(ComparedSystem entry, FaultUnderLoad strike, int run);
  }

  /** Is called when a system has started, before its first fault. */
  public interface Started {
    void on(LabHosts stage, ComparedSystem entry, Contender contender);
  }

  /** Runs the faults, and reports each outcome as soon as it is known. */
  public void run(List<ComparedSystem> entries, List<FaultUnderLoad> strikes, int runs)
      throws IOException {
    List<FaultUnderLoad> plain = strikes.stream().filter(it -> !needsDisks(it)).toList();
    List<FaultUnderLoad> onDisks = strikes.stream().filter(Benchmark::needsDisks).toList();
    for (int run = 1; run <= runs; run++) {
      for (ComparedSystem entry : entries) {
        run(entry, plain, run);
        run(entry, onDisks, run);
      }
    }
  }

  private static boolean needsDisks(FaultUnderLoad strike) {
    return BenchFaults.stallsDisks(strike.fault());
  }

  private void run(ComparedSystem entry, List<FaultUnderLoad> all, int run) throws IOException {
    List<FaultUnderLoad> strikes = all.stream().filter(it -> wanted.is(entry, it, run)).toList();
    List<FaultUnderLoad> left = strikes;
    for (int start = 0; !left.isEmpty() && start < strikes.size() * STARTS_MAX_PER_FAULT; start++) {
      List<FaultUnderLoad> next = left;
      site.say().accept("run %d: %s".formatted(run, entry.label()));
      left = LabHosts.with(site, stage -> onStage(stage, entry, next, run));
    }
  }

  /** One system in one run, whether or not it has started. */
  private record Turn(LabHosts stage, ComparedSystem entry, Contender contender, int run) {}

  /** Runs faults until the system can no longer be used, and returns the remaining ones. */
  private List<FaultUnderLoad> onStage(
      LabHosts stage, ComparedSystem entry, List<FaultUnderLoad> strikes, int run) {
    Turn turn = new Turn(stage, entry, entry.on(stage), run);
    stage.endFirst(turn.contender()::close);
    try {
      if (needsDisks(strikes.getFirst())) {
        Disks.mountFiles(stage.place(), stage.dataNodes());
      }
      turn.contender().start();
      started.on(stage, entry, turn.contender());
    } catch (CannotStart | DrillFailed | IOException failed) {
      // After the first failed start, only one fault is reported as failed. After the second in a
      // row, all remaining faults are, so that the system is not started again for each of them.
      int lost = failedLastStart.add(entry) ? 1 : strikes.size();
      String problem = "it did not start: " + failed.getMessage();
      strikes.subList(0, lost).forEach(strike -> failed(turn, strike, problem));
      return strikes.subList(lost, strikes.size());
    }
    failedLastStart.remove(entry);
    for (int number = 0; number < strikes.size(); number++) {
      if (!isWellAfter(turn, strikes.get(number), number + 1)) {
        return strikes.subList(number + 1, strikes.size());
      }
    }
    return List.of();
  }

  private boolean isWellAfter(Turn turn, FaultUnderLoad strike, int number) {
    try {
      Load load = Loads.named(strike.load()).orElseThrow();
      BenchFault trouble = BenchFaults.named(strike.fault());
      BenchRound.Result result =
          BenchRound.run(
              turn.stage(),
              turn.contender(),
              new BenchRound.Plan(trouble, load, turn.entry().level(), number));
      if (!result.problems().isEmpty()) {
        keepLogs(turn, strike);
      }
      hears.accept(outcome(turn, strike, Optional.of(result.measured()), result.problems()));
      return result.measured().redundantAfterMs().isPresent();
    } catch (DrillFailed failed) {
      failed(turn, strike, failed.what());
      return false;
    }
  }

  private void failed(Turn turn, FaultUnderLoad strike, String problem) {
    keepLogs(turn, strike);
    hears.accept(outcome(turn, strike, Optional.empty(), List.of(problem)));
  }

  private void keepLogs(Turn turn, FaultUnderLoad strike) {
    String name = "%s %s %d".formatted(turn.entry().label(), strike, turn.run()).replace(' ', '-');
    site.say().accept("logs: " + site.keepLogs(turn.stage().place().root(), name));
  }

  private static RunOutcome outcome(
      Turn turn,
      FaultUnderLoad strike,
      Optional<RunOutcome.Measured> measured,
      List<String> problems) {
    return new RunOutcome(
        turn.entry().product().id(),
        turn.entry().level().id(),
        turn.entry().mode().id(),
        strike.fault(),
        Optional.of(strike.load()),
        turn.run(),
        measured,
        new ArrayList<>(problems));
  }
}
