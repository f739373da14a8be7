package dev.regent.controller.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import dev.regent.controller.http.patroni.ChangeCounts;
import dev.regent.controller.http.patroni.Local;
import dev.regent.controller.http.patroni.Metrics;
import dev.regent.controller.http.patroni.MetricsMemory;
import dev.regent.controller.journal.HistoryPage;
import dev.regent.protocol.DatabaseName;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code GET /metrics}. The history is read only when it has something new to count. */
final class MetricsRoute {
  private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);

  /** Newer releases of Prometheus refuse an answer whose version they do not know. */
  private static final ContentType PROMETHEUS =
      ContentTypes.parse("text/plain; version=0.0.4; charset=UTF-8");

  /** More than happens between two looks of a monitoring that is worth the name. */
  private static final int ENTRIES = 1000;

  private final DatabaseAccess access;
  private final String version;
  private final MetricsMemory memory = new MetricsMemory(InstantSource.system());

  MetricsRoute(DatabaseAccess access, String version) {
    this.access = access;
    this.version = version;
  }

  CompletionStage<HttpResponse> answer() {
    List<Local> nodes =
        access.databases().stream().flatMap(database -> access.local(database).stream()).toList();
    CompletableFuture<?>[] counted =
        nodes.stream().map(this::count).toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(counted)
        .thenApply(
            all -> Reply.text(PROMETHEUS, Metrics.of(nodes, memory, version, access::measures)));
  }

  /** A journal that cannot be read is no reason to say nothing of the rest. */
  private CompletableFuture<Void> count(Local node) {
    DatabaseName database = node.voter().setup().database().name();
    ChangeCounts changes = memory.changes(database);
    if (!changes.isBehind(node.voter().replica().acceptedRevision())) {
      return CompletableFuture.completedFuture(null);
    }
    return access
        .history(database, Optional.empty(), ENTRIES)
        .thenApply(HistoryPage::entries)
        .thenAccept(changes::add)
        .exceptionally(failure -> {
          LOG.warn("changes are not counted database={}", database, failure);
          return null;
        })
        .toCompletableFuture();
  }
}
