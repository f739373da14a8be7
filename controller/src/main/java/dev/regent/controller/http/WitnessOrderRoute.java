package dev.regent.controller.http;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.headers.TlsSessionInfo;
import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.security.OrderForwarding;
import dev.regent.protocol.command.Command;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Answers a request that a witness has received, if one of its commands changes a setting that must
 * be signed, such as the replication mode (W3). Only a data node can sign, so the request has to go
 * to a data node.
 */
final class WitnessOrderRoute {
  private final HttpAuthenticator door;
  private final HttpRequest request;
  private final byte[] body;

  WitnessOrderRoute(HttpAuthenticator door, HttpRequest request, byte[] body) {
    this.door = door;
    this.request = request;
    this.body = body;
  }

  /**
   * Forwards or redirects the request to a data node, or returns nothing if this node should handle
   * the commands as usual. A request that is authenticated with a node's key is never forwarded,
   * because it comes from the command line, which tries another node when this one refuses.
   */
  Optional<CompletionStage<HttpResponse>> answer(Optional<LocalNode> node, List<Command> commands) {
    if (!(door instanceof HttpAuthenticator.Keyed keyed)
        || request
            .getHeader(TlsSessionInfo.class)
            .flatMap(info -> keyed.tls().caller(info.getSession()))
            .isPresent()) {
      return Optional.empty();
    }
    return node.flatMap(own -> OrderForwarding.of(keyed.cluster().get(), own, commands))
        .map(forwarding ->
            CompletableFuture.supplyAsync(() -> answer(forwarding), Thread::startVirtualThread));
  }

  private HttpResponse answer(OrderForwarding forwarding) {
    if (request.getHeader("Authorization").isEmpty()) {
      String location = forwarding.location(request);
      return Reply.error(
              307, "conflict", "a witness cannot sign this command; send it to " + location)
          .addHeader(RawHeader.create("Location", location));
    }
    try {
      return forwarding
          .send(request, body)
          .orElseGet(() ->
              Reply.error(
                  503,
                  "no-quorum",
                  "not taken: a data node must sign this command, and this witness reaches"
                      + " none on its HTTPS port"));
    } catch (IOException unanswered) {
      return Reply.error(
          503,
          "outcome-unknown",
          ("the data node did not answer (%s), but may still carry out the command;"
                  + " check the history before sending it again")
              .formatted(unanswered.getMessage()));
    }
  }
}
