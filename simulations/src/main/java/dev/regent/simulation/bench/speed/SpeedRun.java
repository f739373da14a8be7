package dev.regent.simulation.bench.speed;

import dev.regent.simulation.bench.contender.Contender;
import dev.regent.simulation.bench.cost.ControllerUsage;
import dev.regent.simulation.bench.report.FaultUnderLoad;
import dev.regent.simulation.bench.report.RunOutcome;
import dev.regent.simulation.bench.run.BenchRound;
import dev.regent.simulation.bench.run.RolesBeforeFault;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.ClientDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjDoubleConsumer;

/**
 * Measures the outages and the resource usage of one running system: Regent, Patroni or plain
 * PostgreSQL. The benchmark ends if a fault leads to a lost row, two primaries or any other
 * problem.
 */
public final class SpeedRun {
  private static final Duration WARM_UP = Duration.ofMinutes(2);
  private static final Duration WINDOW = Duration.ofSeconds(5);
  private static final int SESSIONS = 400;
  private static final int FEW_RUNS = 3;
  private static final FaultUnderLoad SWITCHOVER =
      new FaultUnderLoad("switchover", RunOutcome.NO_LOAD);

  private final LabHosts hosts;
  private final Contender system;
  private final ObjDoubleConsumer<Figure> results;
  private int rounds;

  public SpeedRun(LabHosts hosts, Contender system, ObjDoubleConsumer<Figure> results) {
    this.hosts = hosts;
    this.system = system;
    this.results = results;
  }

  /**
   * Takes each measurement that applies to the system {@code runs} times. Some slow measurements
   * are taken at most {@link #FEW_RUNS} times: the switchover with 400 sessions, and all of
   * Patroni's except the restart of all machines.
   */
  public void run(Column column, int runs) {
    int few = Math.min(runs, FEW_RUNS);
    if (column != Column.PLAIN) {
      // Regent needs the warm-up, because its JVM at first spends much of its time on JIT
      // compilation.
      Await.pass(column == Column.PATRONI ? WINDOW : WARM_UP);
      atRest(column == Column.PATRONI ? few : runs);
      for (int run = 0; run < runs; run++) {
        strike(Figure.RESTART, new FaultUnderLoad("all-restarted", RunOutcome.NO_LOAD));
        if (column != Column.PATRONI) {
          strike(Figure.FIRST_SWITCHOVER, SWITCHOVER);
        }
      }
    }
    for (int run = 0; run < (column == Column.PATRONI ? few : runs); run++) {
      strike(Figure.SWITCHOVER, SWITCHOVER);
    }
    for (int run = 0; run < (column == Column.PATRONI ? few : runs); run++) {
      strike(Figure.CRASH, new FaultUnderLoad("postmaster-killed", RunOutcome.NO_LOAD));
    }
    for (int run = 0; run < few; run++) {
      strike(Figure.CROWDED_SWITCHOVER, new FaultUnderLoad("switchover", "sessions"));
    }
  }

  private void strike(Figure figure, FaultUnderLoad strike) {
    BenchRound.Result result = BenchRound.run(hosts, system, strike, ++rounds);
    RunOutcome.Measured seen = result.measured();
    if (!result.problems().isEmpty() || seen.lost() != 0 || seen.bothWritableMs() > 0) {
      throw new DrillFailed(
          "%s lost %d rows, had two primaries for %d ms, and had the problems %s"
              .formatted(strike, seen.lost(), seen.bothWritableMs(), result.problems()));
    }
    results.accept(figure, seen.outageMs() / 1000.0);
  }

  private void atRest(int runs) {

    for (int run = 0; run < runs; run++) {
      ControllerUsage usage = ControllerUsage.during(WINDOW, hosts);
      results.accept(Figure.CPU, usage.cpuPercent());
      results.accept(Figure.ANONYMOUS_MEMORY, usage.anonymousMib());
      results.accept(Figure.RESIDENT_MEMORY, usage.residentMib());
    }
    List<Sql> sessions = new ArrayList<>();
    try {
      Server primary = RolesBeforeFault.primaries(system).getFirst();
      ClientDatabase.makeLoginsCheap(primary, system.client());
      while (sessions.size() < SESSIONS) {
        sessions.add(Sql.at(primary, system.client(), Sql.Patience.LONG));
      }
      for (int run = 0; run < runs; run++) {
        results.accept(Figure.CROWDED_CPU, ControllerUsage.during(WINDOW, hosts).cpuPercent());
      }
    } catch (SQLException failed) {
      throw new DrillFailed("cannot open the idle sessions: " + failed.getMessage(), failed);
    } finally {
      sessions.forEach(Sql::close);
    }
  }
}
