package dev.regent.controller.http.metrics;

import dev.regent.controller.actor.metrics.ChangeCounts;
import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.message.SlotReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Writes how often and why the primary changed, how long that took, and how fresh its lease is. */
final class ChangeMetrics {
  private static final double MILLIS = 1000.0;

  private ChangeMetrics() {}

  /**
   * A database on this node, with its counters.
   *
   * @param redundantAt when this node last found the database redundant
   */
  record Sample(
      LocalNode local,
      String labels,
      ChangeCounts.Counted counted,
      Optional<Instant> redundantAt) {}

  static void write(Exposition text, List<Sample> samples) {
    writeReasons(text, samples);
    writePhases(text, samples);
    text.head(
        "regent_last_redundant_timestamp_seconds",
        "Time of the last scrape of this node at which the database was redundant.");
    values(
        text,
        "regent_last_redundant_timestamp_seconds",
        samples,
        sample -> sample.redundantAt().map(at -> at.toEpochMilli() / MILLIS));
    text.head(
        "regent_lease_left_seconds", "Time until this voter's lease grant to the primary expires.");
    values(
        text,
        "regent_lease_left_seconds",
        samples,
        sample -> slot(sample).map(slot -> slot.remainingMillis() / MILLIS));
    text.head(
        "regent_lease_renewal_age_seconds",
        "Time since the primary last renewed its lease with this voter.");
    values(
        text,
        "regent_lease_renewal_age_seconds",
        samples,
        sample ->
            slot(sample)
                .filter(slot -> slot.watched().isPresent())
                .map(slot -> slot.silentMillis() / MILLIS));
  }

  private static Optional<SlotReport> slot(Sample sample) {
    return Optional.of(sample.local())
        .filter(local -> local.voter().replica().isVoter())
        .map(local -> local.voter().slotReport(local.now()));
  }

  private static void writeReasons(Exposition text, List<Sample> samples) {
    String name = "regent_primary_revocations_total";
    text.head(name, "counter", "Number of times that a primary's role was revoked, by reason.");
    for (Sample sample : samples) {
      sample
          .counted()
          .revoked()
          .forEach((reason, count) ->
              text.sample(
                  name,
                  "%s,reason=\"%s\"".formatted(sample.labels(), Words.of(reason)),
                  Optional.of(count)));
    }
  }

  private static void writePhases(Exposition text, List<Sample> samples) {
    String name = "regent_change_phase_seconds";
    text.head(
        name,
        "summary",
        "Time in each phase of a failover or switchover, excluding failure detection.");
    for (Sample sample : samples) {
      sample
          .counted()
          .stays()
          .forEach((phase, stay) -> {
            String labels = "%s,phase=\"%s\"".formatted(sample.labels(), phase);
            text.sample(name + "_sum", labels, Optional.of(stay.total().toMillis() / MILLIS));
            text.sample(name + "_count", labels, Optional.of(stay.count()));
          });
    }
  }

  private static void values(
      Exposition text,
      String name,
      List<Sample> samples,
      Function<Sample, Optional<Double>> value) {
    samples.forEach(sample -> text.sample(name, sample.labels(), value.apply(sample)));
  }
}
