package dev.regent.controller.http;

import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import dev.regent.controller.http.ui.PageFile;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Serves the live page, which shows the cluster's status in a browser, below {@code /ui/}. Its
 * headers make browsers enforce these rules:
 *
 * <ol>
 *   <li>No other site can put the page into a frame, where it could trick a user into clicking its
 *       buttons.
 *   <li>The page runs and loads only this node's own files.
 *   <li>In an open cluster, the page may also read from the other nodes, whose CORS headers allow
 *       that. It sends commands only to the node that served it; see {@link OriginCheck}.
 * </ol>
 */
final class PageRoutes {
  static final String UI = "ui";
  private static final String BASE = "/" + UI + "/";
  private static final List<String> METHODS = List.of("GET", "HEAD");

  private final DatabaseAccess access;
  private final HttpOptions options;

  PageRoutes(DatabaseAccess access, HttpOptions options) {
    this.access = access;
    this.options = options;
  }

  /**
   * Returns whether the request asks for HTML, which only browsers do. Load balancers and scripts
   * request {@code /} as a health check.
   */
  private static boolean isBrowser(HttpRequest request) {
    return request
        .getHeader("Accept")
        .map(HttpHeader::value)
        .filter(types -> types.toLowerCase(Locale.ROOT).contains("text/html"))
        .isPresent();
  }

  /** Returns the response if the path belongs to the page, or if a browser requests {@code /}. */
  Optional<HttpResponse> answer(HttpRequest request, List<String> segments) {
    boolean reads = METHODS.contains(request.method().name());
    if (segments.isEmpty()) {
      return reads && isBrowser(request) ? Optional.of(moved(site())) : Optional.empty();
    }
    if (!segments.getFirst().equals(UI)) {
      return Optional.empty();
    }
    if (!reads) {
      return Optional.of(Reply.methodNotAllowed(request.getUri().path(), METHODS));
    }
    boolean whole = segments.size() == 1;
    if (!site().isEmpty() || (whole && !request.getUri().path().endsWith("/"))) {
      return Optional.of(moved(site()));
    }
    return Optional.of(
        PageFile.of(String.join("/", segments.subList(1, segments.size())))
            .map(this::file)
            .orElseGet(() -> DatabaseRoutes.unknownPath(request)));
  }

  /**
   * Returns the origin of this node's HTTPS port if this is the plain HTTP port of a secured
   * cluster, which cannot answer the page's API requests. Returns an empty text otherwise.
   */
  private String site() {
    return options.door() instanceof HttpAuthenticator.Plain(var commands)
        ? "https://" + commands
        : "";
  }

  private static HttpResponse moved(String site) {
    return Reply.empty(302)
        .addHeader(RawHeader.create("Location", site + BASE))
        .addHeader(RawHeader.create("Vary", "Accept"));
  }

  private HttpResponse file(PageFile file) {
    String policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; img-src 'self';"
            + " connect-src 'self' %s; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
                .formatted(String.join(" ", sites()));
    return Reply.empty(200)
        .withEntity(HttpEntities.create(file.type(), file.content()))
        .addHeader(RawHeader.create("Content-Security-Policy", policy))
        .addHeader(RawHeader.create("X-Content-Type-Options", "nosniff"))
        .addHeader(RawHeader.create("Referrer-Policy", "no-referrer"));
  }

  /** Allows the pages of the cluster's nodes, and no others, to read {@code response}. */
  HttpResponse shared(HttpRequest request, HttpResponse response) {
    return request
        .getHeader("Origin")
        .map(HttpHeader::value)
        .filter(origin -> METHODS.contains(request.method().name()) && sites().contains(origin))
        .map(origin ->
            response
                .addHeader(RawHeader.create("Access-Control-Allow-Origin", origin))
                .addHeader(RawHeader.create("Vary", "Origin")))
        .orElse(response);
  }

  /**
   * Returns the origins of the cluster's nodes, from which the page may read. The list is empty in
   * a secured cluster. A browser does not trust the nodes' certificates until the user has accepted
   * each one, so the page could not count on reaching the other nodes.
   */
  private List<String> sites() {
    if (!(options.door() instanceof HttpAuthenticator.Open)) {
      return List.of();
    }
    return access.databases().stream()
        .flatMap(database -> access.view(database).stream())
        .findFirst()
        .map(voter -> options.names().nodes(voter))
        .orElse(options.names().nodes())
        .values()
        .stream()
        .map(node -> "http://" + node)
        .distinct()
        .collect(Collectors.toList());
  }
}
