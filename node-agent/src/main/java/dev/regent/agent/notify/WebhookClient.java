package dev.regent.agent.notify;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.protocol.notify.Webhook;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
import javax.net.ssl.SSLException;

/** Posts to a webhook. It follows no redirect, reads no body, and never reveals the address. */
record WebhookClient(Webhook webhook, Duration limit) implements Outbox.Receiver {
  /** An exception's own message may contain the address or the answer, so none is passed on. */
  @Override
  public Optional<String> deliver(OutgoingMessage message) throws InterruptedException {
    HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    try {
      int status =
          client.send(request(message), HttpResponse.BodyHandlers.ofInputStream()).statusCode();
      return switch (status / 100) {
        case 2 -> Optional.empty();
        case 3 -> Optional.of("it redirects (HTTP %d); use the final address".formatted(status));
        default -> Optional.of("it answers with HTTP " + status);
      };
    } catch (HttpTimeoutException late) {
      return Optional.of("it did not answer within " + DurationFormat.of(limit));
    } catch (ConnectException unreachable) {
      return Optional.of("no connection is possible; check its host name, port and firewall");
    } catch (SSLException untrusted) {
      return Optional.of("TLS failed; check that its certificate is valid and trusted");
    } catch (IOException | IllegalArgumentException broken) {
      return Optional.of("its answer is not valid HTTP");
    } finally {
      client.shutdownNow();
    }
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
