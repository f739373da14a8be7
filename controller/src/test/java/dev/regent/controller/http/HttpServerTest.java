package dev.regent.controller.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.protocol.Endpoint;
import dev.regent.protocol.Invariants;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpServerTest {

  @Test
  void theWarmUpEnds() {
    try (RunningServer server = new RunningServer()) {
      assertThat(HttpServer.warmUp(server.kit.system(), server.access, server.options))
          .succeedsWithin(Duration.ofMinutes(1));
    }
  }

  /** The command line relies on this while it waits for a change. */
  @Test
  void anHttp10ClientCanKeepItsConnection() throws IOException {
    try (RunningServer server = new RunningServer();
        Socket socket = new Socket(server.address.host(), server.address.port())) {
      String read = "GET /api/v1/databases HTTP/1.0\r\n";
      socket
          .getOutputStream()
          .write((read + "Connection: keep-alive\r\n\r\n" + read + "\r\n").getBytes(UTF_8));

      String responses = new String(socket.getInputStream().readAllBytes(), UTF_8);

      assertThat(responses).containsSubsequence("200 OK", "Content-Length: ", "200 OK");
    }
  }

  @Test
  void aTakenPortIsSaidWithItsAddress() {
    try (RunningServer server = new RunningServer()) {
      var second =
          HttpServer.start(
              server.kit.system(), server.access, server.options, HttpServer.Sharing.LATER);

      assertThatThrownBy(() -> second.toCompletableFuture().join())
          .hasCauseInstanceOf(HttpServer.CannotListen.class)
          .hasMessageContaining(server.address.toString())
          .hasMessageContaining("another process");
    }
  }

  @Test
  void aCommandCannotWaitLongerThanTheServerKeepsTheRequest() {
    assertThatThrownBy(() ->
            new HttpOptions(
                new Endpoint("127.0.0.1", 7401),
                Duration.ofSeconds(16),
                "1",
                new HttpAuthenticator.Open(),
                Samples.NAMES,
                List.of()))
        .isInstanceOf(Invariants.InvariantViolation.class)
        .hasMessageContaining("0..15 s");
  }
}
