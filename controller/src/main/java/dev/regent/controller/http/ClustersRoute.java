package dev.regent.controller.http;

import akka.http.javadsl.model.HttpResponse;
import dev.regent.config.settings.local.OtherCluster;
import dev.regent.controller.http.view.ClustersView;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.MonotonicTime;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /api/v1/cells}: asks the configured nodes, all at once, and once for all viewers. */
final class ClustersRoute {
  static final List<String> PATH = List.of("api", "v1", "cells");

  private static final Logger LOG = LoggerFactory.getLogger(ClustersRoute.class);
  private static final Duration KEPT = Duration.ofSeconds(2);
  private static final int PATIENCE_MILLIS = 1500;
  private static final int BYTES_MAX = 1 << 20;

  private final List<OtherCluster> cells;
  private final Supplier<MonotonicTime> clock;
  private Optional<Look> last = Optional.empty();

  private record Look(MonotonicTime at, CompletableFuture<ClustersView> view) {}

  ClustersRoute(List<OtherCluster> cells, Supplier<MonotonicTime> clock) {
    this.cells = cells;
    this.clock = clock;
  }

  synchronized CompletionStage<HttpResponse> answer() {
    MonotonicTime now = clock.get();
    Look look =
        last.filter(one -> now.isBefore(one.at().plus(KEPT))).orElseGet(() -> new Look(now, ask()));
    last = Optional.of(look);
    return look.view().thenApply(view -> Reply.json(200, view));
  }

  private CompletableFuture<ClustersView> ask() {
    Map<Endpoint, String> metrics = new ConcurrentHashMap<>();
    CompletableFuture<?>[] asked =
        cells.stream()
            .flatMap(cell -> cell.nodes().stream())
            .distinct()
            .map(node ->
                CompletableFuture.runAsync(
                    () -> metrics.put(node, metrics(node)), ClustersRoute::start))
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(asked)
        .completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS)
        .thenApply(_ ->
            new ClustersView(
                cells.stream()
                    .flatMap(cell -> ClustersView.rows(cell, metrics).stream())
                    .toList()));
  }

  /** No virtual thread: a name server that hangs would hold the carriers of the agent's jobs. */
  private static void start(Runnable question) {
    Thread.ofPlatform().daemon().name("other-cell").start(question);
  }

  /** Empty text when it does not answer. */
  private static String metrics(Endpoint node) {
    try {
      var connection =
          (HttpURLConnection)
              URI.create("http://%s/metrics".formatted(node))
                  .toURL()
                  .openConnection(Proxy.NO_PROXY);
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(PATIENCE_MILLIS);
      connection.setReadTimeout(PATIENCE_MILLIS);
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
      }
    } catch (IOException silent) {
      LOG.debug("no metrics from {}: {}", node, silent.toString());
      return "";
    }
  }
}
