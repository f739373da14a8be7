package dev.regent.controller.http;

import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.scaladsl.model.EntityStreamException;
import akka.stream.Materializer;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Takes the body of a command from whoever may give one. */
final class CommandGate {
  private static final long BODY_BYTES_MAX = 16 * 1024;
  private static final long BODY_TIMEOUT_MILLIS = 5_000;
  private static final int DEPTH_MAX = 16;
  private static final JsonFactory JSON = new JsonFactory();

  private final Materializer materializer;
  private final SiteCheck sites;

  CommandGate(HttpOptions options, Materializer materializer) {
    this.materializer = materializer;
    this.sites = new SiteCheck(options.names());
  }

  /** Hands the body to {@code command}, or answers why it is not taken. */
  CompletionStage<HttpResponse> open(
      HttpRequest request, Function<byte[], CompletionStage<HttpResponse>> command) {
    return sites
        .refusal(request)
        .thenCompose((Optional<String> refusal) ->
            refusal
                .<CompletionStage<HttpResponse>>map(
                    why -> CompletableFuture.completedFuture(Reply.error(403, "forbidden", why)))
                .orElseGet(() -> read(request, command)));
  }

  private CompletionStage<HttpResponse> read(
      HttpRequest request, Function<byte[], CompletionStage<HttpResponse>> command) {
    return request
        .entity()
        .toStrict(BODY_TIMEOUT_MILLIS, BODY_BYTES_MAX, materializer)
        .thenApply(HttpEntity.Strict::getData)
        .handle((body, failure) ->
            failure == null
                ? handOn(body.toArray(), command)
                : CompletableFuture.completedFuture(unreadable(cause(failure))))
        .thenCompose(answer -> answer);
  }

  private static CompletionStage<HttpResponse> handOn(
      byte[] body, Function<byte[], CompletionStage<HttpResponse>> command) {
    return isTooDeep(body)
        ? CompletableFuture.completedFuture(
            Reply.error(400, "invalid", "a body is nested at most %d deep".formatted(DEPTH_MAX)))
        : command.apply(body);
  }

  /** Printing a value in a refusal takes stack for each level, and a node's threads have little. */
  private static boolean isTooDeep(byte[] body) {
    int depth = 0;
    try (JsonParser parser = JSON.createParser(body)) {
      while (depth <= DEPTH_MAX && parser.nextToken() != null) {
        depth += parser.currentToken().isStructStart() ? 1 : 0;
        depth -= parser.currentToken().isStructEnd() ? 1 : 0;
      }
      return depth > DEPTH_MAX;
    } catch (IOException malformed) {
      // The command's own reader says what is wrong with it.
      return false;
    }
  }

  /** A stream that breaks off fails in the same way, but then nobody is there to be answered. */
  private static HttpResponse unreadable(Throwable failure) {
    return failure instanceof EntityStreamException
        ? Reply.error(
            413, "invalid", "the body of a command has at most %d bytes".formatted(BODY_BYTES_MAX))
        : Reply.error(400, "invalid", "the body did not arrive: " + failure.getMessage());
  }

  static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }
}
