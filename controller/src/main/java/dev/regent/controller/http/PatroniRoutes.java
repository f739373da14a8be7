package dev.regent.controller.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import dev.regent.controller.http.history.HistoryQueries;
import dev.regent.controller.http.history.HistoryService;
import dev.regent.controller.http.metrics.Metrics;
import dev.regent.controller.http.metrics.MetricsMemory;
import dev.regent.controller.http.metrics.PatroniMetrics;
import dev.regent.controller.http.patroni.ClusterView;
import dev.regent.controller.http.patroni.ConfigView;
import dev.regent.controller.http.patroni.Filter;
import dev.regent.controller.http.patroni.Health;
import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.patroni.PatroniHistory;
import dev.regent.controller.http.patroni.PatroniRequests.Verb;
import dev.regent.controller.http.patroni.PatroniView;
import dev.regent.controller.http.patroni.Probe;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Revision;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/** Serves Patroni's paths for the database that {@code ?database=} names, or for the first one. */
final class PatroniRoutes {
  private static final List<String> METHODS = List.of("GET", "HEAD", "OPTIONS");
  private static final List<String> INFORMATION =
      List.of("cluster", "config", "history", "metrics");

  /**
   * The content type of the metrics. It names the format's version, because newer releases of
   * Prometheus refuse a response whose format version they do not know.
   */
  private static final ContentType PROMETHEUS =
      ContentTypes.parse("text/plain; version=0.0.4; charset=UTF-8");

  private final DatabaseAccess access;
  private final HttpOptions options;
  private final MetricsMemory memory = new MetricsMemory(InstantSource.system());
  private final HistoryService history;
  private final PatroniCommands commands;

  PatroniRoutes(
      DatabaseAccess access,
      HttpOptions options,
      PatroniCommands commands,
      HistoryService history) {
    this.access = access;
    this.options = options;
    this.history = history;
    this.commands = commands;
  }

  /** Answers {@code path}, which has no leading slash. */
  CompletionStage<HttpResponse> answer(HttpRequest request, String path) {
    Optional<Verb> verb = Verb.of(request.method().name(), path);
    if (verb.isPresent()) {
      return ofDatabase(
          request, (database, node) -> commands.answer(request, verb.get(), database, node));
    }
    Optional<Probe> probe = Probe.of(path);
    boolean known = probe.isPresent() || INFORMATION.contains(path);
    if (!known) {
      return done(
          Verb.of("POST", path).isPresent()
              ? Reply.methodNotAllowed(request.getUri().path(), List.of("POST"))
              : DatabaseRoutes.unknownPath(request));
    }
    if (!METHODS.contains(request.method().name())) {
      return done(Reply.methodNotAllowed(request.getUri().path(), METHODS));
    }
    CompletionStage<HttpResponse> answer =
        path.equals("metrics")
            ? done(metrics())
            : ofDatabase(
                request,
                (database, node) ->
                    probe
                        .map(which ->
                            done(health(which, request.getUri().query().toMap(), database, node)))
                        .orElseGet(() -> information(path, database, node)));
    return request.method().name().equals("OPTIONS")
        ? answer.thenApply(response -> response.withEntity(HttpEntities.EMPTY))
        : answer;
  }

  private CompletionStage<HttpResponse> ofDatabase(
      HttpRequest request,
      BiFunction<DatabaseName, LocalNode, CompletionStage<HttpResponse>> answer) {
    Optional<String> wanted = request.getUri().query().get("database");
    Optional<DatabaseName> database =
        access.databases().stream()
            .filter(name -> wanted.isEmpty() || wanted.get().equals(name.name()))
            .findFirst();
    if (database.isEmpty()) {
      return done(DatabaseRoutes.unknownDatabase(access, wanted.orElse("at all")));
    }
    Optional<LocalNode> node = access.local(database.get());
    if (node.isEmpty()) {
      return done(DatabaseRoutes.down(access, database.get()));
    }
    return answer.apply(database.get(), node.get());
  }

  private CompletionStage<HttpResponse> information(
      String path, DatabaseName database, LocalNode node) {
    return switch (path) {
      case "cluster" -> done(cluster(node));
      case "config" -> done(Reply.json(200, ConfigView.of(node)));
      default -> history(database, node);
    };
  }

  private HttpResponse health(
      Probe probe, Map<String, String> query, DatabaseName database, LocalNode node) {
    return switch (Filter.parse(query)) {
      case Filter.Parsed.Bad bad -> Reply.error(400, "invalid", bad.message());
      case Filter.Parsed.Good good ->
          Reply.json(
              Health.isPassed(probe, good.filter(), node) ? 200 : 503,
              PatroniView.of(
                  node, options.version(), access.serverInfo(database), memory.quorumAt(node)));
    };
  }

  private HttpResponse cluster(LocalNode node) {
    return Reply.json(
        200,
        ClusterView.of(
            StatusViews.of(node.voter(), node.now()), options.names().nodes(node.voter())));
  }

  private CompletionStage<HttpResponse> history(DatabaseName database, LocalNode node) {
    Revision newest = node.voter().replica().acceptedRevision();
    return history.query(
        database,
        queries ->
            Reply.json(
                200,
                PatroniHistory.of(queries.backwards(newest).limit(HistoryQueries.MAX_ENTRIES))));
  }

  /** Anyone may ask for metrics, so they come from memory and never from the journal. */
  private HttpResponse metrics() {
    List<LocalNode> nodes =
        access.databases().stream().flatMap(database -> access.local(database).stream()).toList();
    return Reply.text(
        PROMETHEUS,
        Metrics.of(nodes, memory, options.version(), access::measures)
            + PatroniMetrics.of(nodes, memory, access::serverInfo));
  }

  private static CompletionStage<HttpResponse> done(HttpResponse response) {
    return CompletableFuture.completedFuture(response);
  }
}
