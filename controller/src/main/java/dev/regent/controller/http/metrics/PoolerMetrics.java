package dev.regent.controller.http.metrics;

import dev.regent.controller.http.view.PoolerView;
import dev.regent.controller.http.view.PoolerView.PortView;
import dev.regent.controller.http.view.StatusView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** The state and the connections of each port of the managed pooler. */
final class PoolerMetrics {
  private final Exposition text;
  private final Map<String, PortView> ports = new TreeMap<>();
  private final Map<String, Boolean> checks = new TreeMap<>();

  private PoolerMetrics(Exposition text) {
    this.text = text;
  }

  /**
   * Writes the samples. {@code statuses} has one entry for each database, whose key is the text of
   * that database's Prometheus labels.
   */
  static void write(Exposition text, Map<String, StatusView> statuses) {
    PoolerMetrics metrics = new PoolerMetrics(text);
    statuses.forEach((labels, status) ->
        status.pooler().stream()
            .flatMap(pooler -> pooler.ports().stream())
            .forEach(port -> metrics.ports.put(labels + labels(port), port)));
    statuses.forEach((labels, status) ->
        status.pooler().stream()
            .flatMap(pooler -> pooler.checks().stream())
            .forEach(check ->
                metrics.checks.put(
                    labels + "," + Exposition.label("member", check.node()), check.passes())));
    metrics.write();
    writeAddress(text, statuses);
  }

  private static void writeAddress(Exposition text, Map<String, StatusView> statuses) {
    String name = "regent_pooler_address_held";
    text.head(name, "1 if this member holds the pooler's address.");
    statuses.forEach((labels, status) -> {
      for (PoolerView pooler :
          status.pooler().filter(one -> one.address().isPresent()).stream().toList()) {
        for (PoolerView.CheckView check : pooler.checks()) {
          text.sample(
              name,
              String.join(
                  ",",
                  labels,
                  Exposition.label("member", check.node()),
                  Exposition.label("address", pooler.address().orElseThrow())),
              Optional.of(pooler.addressHolder().equals(Optional.of(check.node())) ? 1 : 0));
        }
      }
    });
  }

  private void write() {
    gauge(
        "regent_pooler_up",
        "1 if this port of this member is serving or paused.",
        port -> port.state().matches("serving|paused") ? 1 : 0);
    gauge(
        "regent_pooler_paused",
        "1 while PgBouncer holds new statements.",
        port -> port.state().equals("paused") ? 1 : 0);
    gauge("regent_pooler_clients", "Client connections.", PortView::clients);
    gauge(
        "regent_pooler_waiting_clients",
        "Clients that are waiting for a server connection.",
        PortView::waiting);
    gauge(
        "regent_pooler_longest_wait_seconds",
        "How long the oldest waiting client has waited.",
        port -> port.longestWaitMs() / 1000.0);
    gauge("regent_pooler_servers", "Connections to PostgreSQL.", PortView::servers);
    String available = "regent_pooler_available";
    text.head(available, "1 if this member's check /pooler passes.");
    checks.forEach((labels, passes) -> text.sample(available, labels, Optional.of(passes ? 1 : 0)));
  }

  private void gauge(String name, String help, Function<PortView, Number> value) {
    text.head(name, help);
    ports.forEach((labels, port) -> text.sample(name, labels, Optional.of(value.apply(port))));
  }

  private static String labels(PortView port) {
    return ",%s,%s"
        .formatted(Exposition.label("member", port.node()), Exposition.label("kind", port.kind()));
  }
}
