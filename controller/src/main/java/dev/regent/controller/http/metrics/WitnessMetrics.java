package dev.regent.controller.http.metrics;

import dev.regent.controller.http.health.WitnessWalView;
import dev.regent.controller.http.view.StatusView;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Writes the metrics of a witness that keeps WAL. */
record WitnessMetrics(Exposition text, Map<String, StatusView> statuses) {

  void write() {
    gauge(
        "regent_witness_wal_receiving",
        "1 if the witness has caught up with the primary's WAL.",
        one -> Optional.of(one.receiving() ? 1 : 0));
    gauge(
        "regent_witness_wal_counted",
        "1 while the witness confirms commits in place of a standby.",
        one -> Optional.of(one.counted() ? 1 : 0));
    gauge(
        "regent_witness_wal_used_bytes",
        "The size of the witness's WAL store.",
        WitnessWalView::usedBytes);
    gauge(
        "regent_witness_wal_room_bytes",
        "How much more WAL the witness can take.",
        WitnessWalView::roomBytes);
    gauge(
        "regent_witness_wal_time_left_seconds",
        "How long that room lasts without a standby, at the recent rate of WAL.",
        one -> one.timeLeftMs().map(millis -> millis / 1000));
  }

  private void gauge(
      String name, String help, Function<WitnessWalView, Optional<? extends Number>> value) {
    text.head(name, help);
    statuses.forEach((labels, status) ->
        text.sample(name, labels, status.monitoring().witnessWal().flatMap(value)));
  }
}
