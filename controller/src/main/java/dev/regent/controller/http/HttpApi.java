package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.japi.function.Function;
import akka.stream.Materializer;
import dev.regent.config.settings.AccessRole;
import dev.regent.controller.http.history.HistoryService;
import dev.regent.controller.http.patroni.PatroniRequests;
import dev.regent.controller.http.request.Caller;
import dev.regent.controller.http.security.NodeAction;
import dev.regent.controller.http.security.RequestAudit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes all HTTP requests of a node. It is a plain function and does not use Akka HTTP's routing
 * DSL. There are few paths, nearly every response is JSON, and the DSL's classes would cost startup
 * time and memory on each node.
 */
final class HttpApi implements Function<HttpRequest, CompletionStage<HttpResponse>> {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
  private static final List<String> WITH_BODY = List.of("POST", "PATCH");
  private static final List<String> OWN = List.of("api", "v1", "databases");

  private final transient DatabaseRoutes databases;
  private final transient PatroniRoutes patroni;
  private final transient PageRoutes pages;
  private final transient NodeActionRoutes node;
  private final transient ClustersRoute clusters;
  private final transient HttpAuthenticator door;
  private final transient Materializer materializer;
  private final transient RequestAudit audit = new RequestAudit();

  HttpApi(DatabaseAccess access, HttpOptions options, Materializer materializer) {
    CommandGate gate = new CommandGate(options, materializer);
    HistoryService history = new HistoryService(access::history);
    this.databases = new DatabaseRoutes(access, options, gate, history);
    this.patroni =
        new PatroniRoutes(
            access, options, new PatroniCommands(access, options, gate, materializer), history);
    this.pages = new PageRoutes(access, options);
    this.clusters = new ClustersRoute(options.clusters(), access::now);
    this.node = new NodeActionRoutes(access, options.door(), gate);
    this.door = options.door();
    this.materializer = materializer;
  }

  @Override
  public CompletionStage<HttpResponse> apply(HttpRequest request) {
    Caller caller = door.caller(request);
    HttpRequest marked =
        RequestAudit.marked(request, NodeAction.of(RequiredRole.segments(request)));
    return answer(marked, caller)
        .thenApply(response -> {
          audit.answered(marked, caller, response.status().intValue());
          return Reply.negotiated(request, response);
        });
  }

  private CompletionStage<HttpResponse> answer(HttpRequest request, Caller caller) {
    Optional<AccessRole> needed = RequiredRole.by(request);
    if (!caller.may(needed)) {
      request.discardEntityBytes(materializer);
      return CompletableFuture.completedFuture(door.refusal(caller, needed.orElseThrow()));
    }
    CompletionStage<HttpResponse> answer =
        CompletableFuture.completedFuture(request).thenCompose(this::route);
    // Discard the request's body afterward, because an unread body would block the connection.
    return answer
        .exceptionally(failure -> failed(request, failure))
        .whenComplete((response, failure) -> discardBody(request));
  }

  private CompletionStage<HttpResponse> route(HttpRequest request) {
    List<String> segments = RequiredRole.segments(request);
    if (segments.equals(ClustersRoute.PATH)) {
      return DatabaseRoutes.reading(request, clusters::answer);
    }
    Optional<NodeAction> action = NodeAction.of(segments);
    if (action.isPresent()) {
      return node.answer(request, action.get());
    }
    boolean own = segments.size() >= 3 && segments.subList(0, 3).equals(OWN);
    return own
        ? databases
            .answer(request, segments.subList(3, segments.size()))
            .thenApply(response -> pages.shared(request, response))
        : ApiDescription.answer(request, segments)
            .or(() -> pages.answer(request, segments))
            .<CompletionStage<HttpResponse>>map(CompletableFuture::completedFuture)
            .orElseGet(() -> patroni.answer(request, String.join("/", segments)));
  }

  private static HttpResponse failed(HttpRequest request, Throwable failure) {
    if (CommandGate.cause(failure) instanceof RejectedExecutionException) {
      return Reply.busy("too many requests are waiting to read the history");
    }
    LOG.error(
        "request failed method={} uri={}", request.method().name(), request.getUri(), failure);
    return Reply.error(500, "internal", "an internal error occurred; see this node's log");
  }

  private void discardBody(HttpRequest request) {
    String method = request.method().name();
    boolean wasRead =
        WITH_BODY.contains(method)
            || (method.equals("DELETE")
                && PatroniRequests.Verb.of(method, String.join("/", RequiredRole.segments(request)))
                    .isPresent());
    if (!wasRead) {
      request.discardEntityBytes(materializer);
    }
  }
}
