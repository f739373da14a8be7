package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Serves {@code GET /api/v1/openapi.json}, the OpenAPI description of all routes and bodies. */
final class ApiDescription {
  private static final List<String> PATH = List.of("api", "v1", "openapi.json");
  private static final List<String> METHODS = List.of("GET", "HEAD");

  private ApiDescription() {}

  /** Loads the document at the first request, and keeps it. */
  private static final class Content {
    static final ByteString JSON = ByteString.fromArrayUnsafe(read());
  }

  /** Returns the response if {@code segments} is the description's path. */
  static Optional<HttpResponse> answer(HttpRequest request, List<String> segments) {
    if (!segments.equals(PATH)) {
      return Optional.empty();
    }
    return Optional.of(
        METHODS.contains(request.method().name())
            ? Reply.rendered(200, Content.JSON)
            : Reply.methodNotAllowed(request.getUri().path(), METHODS));
  }

  private static byte[] read() {
    try (InputStream file = ApiDescription.class.getResourceAsStream("openapi.json")) {
      return Objects.requireNonNull(file, "openapi.json is in this jar").readAllBytes();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
