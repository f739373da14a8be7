package dev.regent.simulation.bench.loaded;

import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.report.Spread;
import java.util.List;
import java.util.Optional;

/**
 * The result of one round, in which one fault is injected into one system under load.
 *
 * @param run which repetition of this fault it is, from 1
 * @param figures the measurements; empty if the round did not end in a redundant cluster
 * @param problems what went wrong, including missing rows and two writable servers
 */
public record LoadedRound(
    Product system, LoadedFault fault, int run, Optional<Figures> figures, List<String> problems) {
  public LoadedRound {
    problems = List.copyOf(problems);
  }

  /**
   * The measurements of a round that ended in a redundant cluster.
   *
   * @param redundantMs the time from the fault until the cluster was redundant
   * @param rejoinMs the time from the repair of the fault until the cluster was redundant. The
   *     repair, such as the start of a lost machine, begins when the client can write again.
   * @param tpsBefore pgbench's transactions per second in the period before the fault
   * @param tpsAfter the same for the period that begins with the fault
   * @param rows the number of rows that were acknowledged in this round and all earlier ones
   */
  public record Figures(
      long outageMs,
      long redundantMs,
      long rejoinMs,
      Rejoining rejoining,
      long tpsBefore,
      long tpsAfter,
      int rows) {
    private String text() {
      return ("outage %s s, redundant after %s s, rejoined %s in %s s,"
              + " %d tps before and %d after, %d rows checked")
          .formatted(
              Spread.seconds(outageMs),
              Spread.seconds(redundantMs),
              rejoining.text(),
              Spread.seconds(rejoinMs),
              tpsBefore,
              tpsAfter,
              rows);
    }
  }

  /** Describes the round in one line. */
  public String line() {
    return "%s %s %d: %s%s"
        .formatted(
            system.id(),
            fault.id(),
            run,
            figures.map(Figures::text).orElse("not measured"),
            problems.isEmpty() ? "" : "; FAILED: " + String.join("; ", problems));
  }
}
