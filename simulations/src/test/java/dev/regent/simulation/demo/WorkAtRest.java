package dev.regent.simulation.demo;

import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Holds the daemons of an idle cluster to budgets for the metric {@code regent_work_total}. */
final class WorkAtRest {
  /** Steps per second, for all three daemons together. */
  private static final Map<String, Double> BUDGETS =
      Map.of(
          "timer-ticks",
          45.0,
          "messages",
          35.0,
          "file-visits",
          25.0,
          "background-steps",
          20.0,
          "process-scans",
          0.25,
          "program-starts",
          0.0,
          "ledger-writes",
          0.0,
          "fsyncs",
          0.0,
          "reloads",
          0.0);

  private static final Pattern SAMPLE =
      Pattern.compile("(?m)^regent_work_total\\{kind=\"(.+)\"} (\\d+)$");
  private static final Duration WINDOW = Duration.ofSeconds(6);

  private WorkAtRest() {}

  /**
   * Fails unless the work falls within the budgets, once an earlier role change has been cleaned
   * up.
   */
  static void awaitWithinBudgets(LocalCluster cluster) {
    Await.result(
        Duration.ofMinutes(1),
        "rates within " + BUDGETS,
        () -> rates(cluster),
        rates ->
            rates.keySet().equals(BUDGETS.keySet())
                && BUDGETS.entrySet().stream()
                    .allMatch(budget ->
                        rates.getOrDefault(budget.getKey(), Double.NaN) <= budget.getValue()));
  }

  private static Map<String, Double> rates(LocalCluster cluster) {
    long start = System.nanoTime();
    Map<String, Double> before = totals(cluster);
    Await.pass(WINDOW);
    Map<String, Double> rates = totals(cluster);
    double seconds = (System.nanoTime() - start) / 1e9;
    rates.replaceAll((kind, total) -> (total - before.getOrDefault(kind, 0.0)) / seconds);
    return rates;
  }

  private static Map<String, Double> totals(LocalCluster cluster) {
    Map<String, Double> totals = new TreeMap<>();
    for (NodePlan node : cluster.plan().nodes()) {
      try (InputStream metrics = node.http().resolve("/metrics").toURL().openStream()) {
        SAMPLE
            .matcher(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
            .results()
            .forEach(sample ->
                totals.merge(sample.group(1), Double.valueOf(sample.group(2)), Double::sum));
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
    return totals;
  }
}
