package dev.regent.simulation.drill;

import dev.regent.simulation.harness.control.RunningCluster;
import dev.regent.simulation.harness.load.Load;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs drills one after another on one cluster. Each {@link Drill} injects one fault and measures
 * its effect on clients.
 */
public final class Drills {
  private final RunningCluster cluster;
  private final Audience audience;
  private final AcknowledgedRows promised = new AcknowledgedRows();
  private final Load load;
  private int number;

  /** Creates drills without a background load. */
  public Drills(RunningCluster cluster, Audience audience) {
    this(cluster, Load.none(), audience);
  }

  public Drills(RunningCluster cluster, Load load, Audience audience) {
    this.cluster = cluster;
    this.load = load;
    this.audience = audience;
  }

  /** A listener that is told about each drill. */
  public interface Audience {
    /** Called when a drill begins. */
    void begins(Fault fault, int run);

    /** Called when a drill has ended, whether or not it passed. */
    void ended(DrillResult result);

    /** Returns a listener that does nothing. */
    static Audience none() {
      return of(result -> {});
    }

    /** Returns a listener that receives only the results. */
    static Audience of(Consumer<DrillResult> listener) {
      return new Audience() {
        @Override
        public void begins(Fault fault, int run) {}

        @Override
        public void ended(DrillResult result) {
          listener.accept(result);
        }
      };
    }
  }

  /**
   * Runs all faults for the given number of rounds. Stops early if a drill does not leave the
   * cluster redundant. The last result is then a failure, and the remaining drills have no results.
   */
  public List<DrillResult> run(List<Fault> faults, int runs) {
    List<DrillResult> results = new ArrayList<>();
    for (int run = 1; run <= runs; run++) {
      for (Fault fault : faults) {
        DrillResult result = run(fault, run);
        results.add(result);
        audience.ended(result);
        if (result.redundantAfterMs().isEmpty()) {
          return List.copyOf(results);
        }
      }
    }
    return List.copyOf(results);
  }

  /** Returns how many rows have been acknowledged in all drills so far. */
  public int acknowledged() {
    return promised.count();
  }

  private DrillResult run(Fault fault, int run) {
    audience.begins(fault, run);
    Drill.Strike strike = new Drill.Strike(fault, load);
    try {
      return Verdict.of(Drill.run(strike, cluster, ++number), promised, run);
    } catch (DrillFailed failed) {
      return DrillResult.impossible(strike, run, failed.what());
    }
  }
}
