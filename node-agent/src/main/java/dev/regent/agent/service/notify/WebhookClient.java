package dev.regent.agent.service.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.notify.Outbox.Undelivered;
import dev.regent.protocol.notify.Webhook;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;

/** Posts to a webhook. It follows no redirect, reads no body, and never reveals the address. */
record WebhookClient(Webhook webhook, Duration limit, WebhookTrust trust)
    implements Outbox.Receiver {
  /**
   * The HTTP statuses that indicate a problem with the address or the service, and not with the
   * message.
   */
  private static final Set<Integer> OF_THE_RECEIVER =
      Set.of(401, 404, 405, 407, 408, 410, 429, 502, 503, 504);

  @Override
  public Optional<Undelivered> deliver(OutgoingMessage message) throws InterruptedException {
    try {
      return post(
          message,
          webhook.url().startsWith("https:")
              ? trust.current()
              : new WebhookTrust.Loaded(WebhookTrust.context(), List.of()));
    } catch (GeneralSecurityException | IOException unusable) {
      return failed("this node cannot set up TLS: " + Failure.describe(unusable));
    }
  }

  /**
   * Posts a message. The text of an exception is never passed on, because it may contain the
   * webhook's address or its response.
   */
  private Optional<Undelivered> post(OutgoingMessage message, WebhookTrust.Loaded trusted)
      throws InterruptedException {
    HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(trusted.context())
            .build();
    try {
      int status =
          client.send(request(message), HttpResponse.BodyHandlers.ofInputStream()).statusCode();
      return switch (status / 100) {
        case 2 -> Optional.empty();
        case 3 -> failed("it redirects (HTTP %d); use the final address".formatted(status));
        default ->
            Optional.of(
                new Undelivered(
                    "it answers with HTTP " + status, !OF_THE_RECEIVER.contains(status)));
      };
    } catch (HttpTimeoutException late) {
      return failed("it did not answer within " + DurationFormat.of(limit));
    } catch (ConnectException unreachable) {
      return failed("no connection is possible; check its host name, port and firewall");
    } catch (SSLException untrusted) {
      return failed(
          trusted.problems().isEmpty()
              ? "TLS failed; check that its certificate is valid, and that this machine or"
                  + " regent.node.webhook-ca-file trusts its authority"
              : "TLS failed, and " + String.join(", and ", trusted.problems()));
    } catch (IOException | IllegalArgumentException broken) {
      return failed("the connection broke, or its answer is not valid HTTP");
    } finally {
      client.shutdownNow();
    }
  }

  private static Optional<Undelivered> failed(String why) {
    return Optional.of(new Undelivered(why, false));
  }

  private HttpRequest request(OutgoingMessage message) {
    URI address = URI.create(webhook.url());
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address)
            .timeout(limit)
            .headers("Content-Type", "application/json", "User-Agent", "Regent")
            .POST(HttpRequest.BodyPublishers.ofString(message.body(webhook.kind())));
    Optional.ofNullable(address.getUserInfo())
        .map(login -> Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
        .ifPresent(login -> request.header("Authorization", "Basic " + login));
    return request.build();
  }
}
