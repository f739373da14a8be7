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
 * The live page below {@code /ui/}, and what browsers are told of it.
 *
 * <ol>
 *   <li>No other site can put the page into a frame, where a click would be led to its buttons.
 *   <li>The page runs no script and loads nothing but this node's own.
 *   <li>It may read from the other nodes of the cell, as they say; commands stay with the node that
 *       served it, see {@link OriginCheck}.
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

  /** Browsers alone name this type; load balancers and scripts ask {@code /} for its health. */
  private static boolean isBrowser(HttpRequest request) {
    return request
        .getHeader("Accept")
        .map(HttpHeader::value)
        .filter(types -> types.toLowerCase(Locale.ROOT).contains("text/html"))
        .isPresent();
  }

  /** The answer where {@code segments} are the page's, or a browser asks for the node itself. */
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
   * Where the page is, when it is not at this port: it asks for what only the other one answers.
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

  /** Lets the pages of the cell's other nodes read {@code response}; nobody else's. */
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
   * A browser knows no keys of nodes, so in a secured cell it reaches one by a person's word only.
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
