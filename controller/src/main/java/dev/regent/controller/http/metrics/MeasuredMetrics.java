package dev.regent.controller.http.metrics;

import dev.regent.controller.actor.metrics.Latencies;
import dev.regent.controller.actor.metrics.VoterMetrics;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Writes how long journal writes and lease renewals take, and how often the node fenced itself. */
final class MeasuredMetrics {
  private static final String JOURNAL = "regent_journal_write_seconds";
  private static final String RENEWAL = "regent_lease_renewal_seconds";
  private static final String FENCES = "regent_fences_total";

  private MeasuredMetrics() {}

  /**
   * Writes the samples. {@code measures} has one entry for each database, whose key is the text of
   * that database's Prometheus labels.
   */
  static void write(Exposition text, Map<String, VoterMetrics> measures) {
    text.head(JOURNAL, "histogram", "Time to write a ledger event to this node's disk.");
    measures.forEach((labels, one) -> histogram(text, JOURNAL, labels, one.journal().counts()));
    text.head(RENEWAL, "histogram", "Time for the primary to renew its lease with a majority.");
    measures.forEach((labels, one) -> histogram(text, RENEWAL, labels, one.renewals().counts()));
    text.head(
        FENCES, "counter", "Number of times that this node killed PostgreSQL to fence itself.");
    measures.forEach((labels, one) -> text.sample(FENCES, labels, Optional.of(one.fences().sum())));
  }

  private static void histogram(
      Exposition text, String name, String labels, Latencies.Counts counts) {
    for (int i = 0; i < Latencies.BOUNDS.size(); i++) {
      String bucket = "%s,le=\"%s\"".formatted(labels, seconds(Latencies.BOUNDS.get(i)));
      text.sample(name + "_bucket", bucket, Optional.of(counts.within().get(i)));
    }
    text.sample(name + "_bucket", labels + ",le=\"+Inf\"", Optional.of(counts.count()));
    text.sample(name + "_sum", labels, Optional.of(seconds(counts.sum())));
    text.sample(name + "_count", labels, Optional.of(counts.count()));
  }

  private static double seconds(Duration time) {
    return time.toNanos() / 1e9;
  }
}
