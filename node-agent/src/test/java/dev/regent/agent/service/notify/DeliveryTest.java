package dev.regent.agent.service.notify;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.regent.agent.service.notify.core.Notification;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.notify.Notice;
import dev.regent.protocol.notify.Problem;
import dev.regent.protocol.notify.Webhook;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Delivers messages to a real HTTP server that refuses some of them. */
class DeliveryTest {
  private static final InetSocketAddress LOCAL =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  private final BlockingQueue<String> accepted = new LinkedBlockingQueue<>();
  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  @Test
  void aTextThatIsTooLongArrivesShortened() throws Exception {
    try (Outbox outbox = outbox(body -> body.length() > 2000 ? 400 : 200)) {
      outbox.add(message(Notice.Kind.BEGAN, "roles", "tenant ".repeat(500)));

      assertThat(next()).contains("tenant tenant", "(shortened; see regent status)", "ID: roles");
    }
  }

  @Test
  void anInternalErrorDoesNotEndTheDeliveries() throws Exception {
    AtomicInteger attempts = new AtomicInteger();
    Outbox.Receiver failsOnce =
        message -> {
          if (attempts.incrementAndGet() == 1) {
            throw new IllegalStateException("broken");
          }
          accepted.add(message.content().subject());
          return Optional.empty();
        };
    try (Outbox outbox = new Outbox("chat", failsOnce)) {
      outbox.add(message(Notice.Kind.BEGAN, "first", "text"));

      assertThat(next()).contains("first");
    }
  }

  @Test
  void aRefusedMessageHoldsBackOnlyItsOwnEnd() throws Exception {
    AtomicInteger status = new AtomicInteger(400);
    try (Outbox outbox = outbox(body -> body.contains("forbidden") ? status.get() : 200)) {
      outbox.add(message(Notice.Kind.BEGAN, "first", "forbidden"));
      outbox.add(message(Notice.Kind.ENDED, "first", "over"));
      outbox.add(message(Notice.Kind.PROMOTED, "second", "b is the primary"));

      assertThat(next()).contains("b is the primary");
      status.set(200);
      assertThat(next()).contains("forbidden");
      assertThat(next()).contains("over");
    }
  }

  @Test
  void anUnavailableReceiverGetsEverythingInOrder() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    try (Outbox outbox = outbox(_ -> requests.incrementAndGet() <= 1 ? 503 : 200)) {
      outbox.add(message(Notice.Kind.BEGAN, "first", "x".repeat(900)));
      outbox.add(message(Notice.Kind.BEGAN, "second", "two"));

      assertThat(next()).contains("x".repeat(900));
      assertThat(next()).contains("two");
    }
  }

  @Test
  void theMachineOrAPemFileCanVouchForAWebhook(@TempDir Path directory) throws Exception {
    HttpsServer server = HttpsServer.create(LOCAL, 0);
    server.setHttpsConfigurator(new HttpsConfigurator(selfSigned(directory)));
    String url = "https" + serve(server, _ -> 200);
    Path authority = directory.resolve("ca.pem");
    Path own = directory.resolve("own.pem");
    WebhookTrust withFile = new WebhookTrust(List.of(), Optional.of(own));

    assertThat(error(url, new WebhookTrust(List.of(), Optional.empty()))).contains("TLS failed");
    assertThat(error(url, withFile)).contains(own + " cannot be read");
    Files.writeString(own, "not a certificate");
    assertThat(error(url, withFile)).contains(own + " is not a file of PEM certificates");
    assertThat(error(url, new WebhookTrust(List.of(authority), Optional.of(own)))).isEmpty();
    Files.writeString(own, Files.readString(authority));
    assertThat(error(url, withFile)).isEmpty();
  }

  private static SSLContext selfSigned(Path directory) throws Exception {
    Process openssl =
        new ProcessBuilder(
                "sh",
                "-c",
                "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
                    + " -subj /CN=test -addext subjectAltName=IP:127.0.0.1 -keyout key.pem"
                    + " -out ca.pem && openssl"
                    + " pkcs12 -export -inkey key.pem -in ca.pem -passout pass:x -out key.p12")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(openssl.getInputStream().readAllBytes(), UTF_8);
    assertThat(openssl.waitFor()).as(output).isZero();
    char[] password = {'x'};
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(KeyStore.getInstance(directory.resolve("key.p12").toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }

  private static String error(String url, WebhookTrust trust) throws InterruptedException {
    return client(url, trust)
        .deliver(message(Notice.Kind.TEST, "test", "text"))
        .map(Outbox.Undelivered::why)
        .orElse("");
  }

  private Outbox outbox(ToIntFunction<String> status) throws IOException {
    String url = "http" + serve(HttpServer.create(LOCAL, 0), status);
    return new Outbox("chat", client(url, new WebhookTrust(Optional.empty())));
  }

  private static WebhookClient client(String url, WebhookTrust trust) {
    return new WebhookClient(
        new Webhook("chat", Webhook.Kind.SLACK, url, Optional.empty()),
        Duration.ofMinutes(1),
        trust);
  }

  /** Returns the server's address without its scheme. */
  private String serve(HttpServer server, ToIntFunction<String> status) {
    server.createContext(
        "/",
        exchange -> {
          String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
          int code = status.applyAsInt(body);
          if (code == 200) {
            accepted.add(body);
          }
          exchange.sendResponseHeaders(code, -1);
          exchange.close();
        });
    server.start();
    servers.add(server);
    return "://127.0.0.1:%d/".formatted(server.getAddress().getPort());
  }

  private String next() throws InterruptedException {
    return accepted.poll(1, TimeUnit.MINUTES);
  }

  private static OutgoingMessage message(Notice.Kind kind, String subject, String text) {
    return new OutgoingMessage(
        new Notification(kind, subject, new Problem("code", Optional.empty(), false), text),
        new OutgoingMessage.Origin("shop", new DatabaseName("orders"), new NodeId("w")),
        Instant.EPOCH);
  }
}
