package dev.regent.agent.guard.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.HostileInput;
import dev.regent.agent.guard.core.HealthNotice.Passing;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisplayName("G9: a guard answers health checks on its daemon's port")
class HealthListenerTest {
  private static final DatabaseName ORDERS = new DatabaseName("orders");
  private static final Passing PRIMARY = new Passing(true, false);

  @ParameterizedTest
  @CsvSource({
    "OPTIONS /primary HTTP/1.0, 200",
    "OPTIONS / HTTP/1.0, 200",
    "HEAD /master HTTP/1.1, 200",
    "GET /read-only?lag=1MB&database=orders HTTP/1.1, 200",
    "GET /primary?database=other HTTP/1.1, 503",
    "GET /replica HTTP/1.1, 503",
    "GET /pooler HTTP/1.1, 503",
    "GET /liveness HTTP/1.1, 503",
    "POST /primary HTTP/1.1, 503",
    "GET /api/v1/databases HTTP/1.1, 503",
    "'', 503"
  })
  void onlyTheChecksOfAPrimaryPass(String request, int status) {
    assertThat(HealthAnswers.to(request, ORDERS, PRIMARY)).startsWith("HTTP/1.1 " + status);
  }

  @Test
  void anyRequestLineGetsOneOfTwoAnswers() throws IOException {
    HostileInput.check(
        List.of("GET /read-only?lag=1MB&database=orders HTTP/1.1".getBytes(US_ASCII)),
        64 << 10,
        input -> {
          String line = new String(input, 0, Math.min(input.length, 1024), US_ASCII);
          assertThat(HealthAnswers.to(line, ORDERS, PRIMARY))
              .startsWith(line.contains("GET /") ? "HTTP/1.1 " : "HTTP/1.1 503")
              .hasSizeLessThan(300);
        });
  }

  @Test
  void aStandbysGuardPassesOnlyThePoolersCheck() {
    Passing pooler = new Passing(false, true);
    assertThat(HealthAnswers.to("GET /pooler HTTP/1.1", ORDERS, pooler))
        .contains(" 200 ")
        .doesNotContain("primary");
    assertThat(HealthAnswers.to("GET / HTTP/1.1", ORDERS, pooler)).contains(" 503 ");
  }

  @Test
  void everyCheckIsAnsweredBesideAFrozenDaemonAndSilentClients() throws Exception {
    AtomicBoolean isNeeded = new AtomicBoolean(true);
    List<Socket> silent = new ArrayList<>();
    try (ServerSocket frozen = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
        HealthListener guard = new HealthListener(ORDERS);
        ExecutorService thread = Executors.newSingleThreadExecutor()) {
      frozen.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      assertThat(guard.listen(new Endpoint("127.0.0.1", frozen.getLocalPort()))).isTrue();
      Future<?> serving =
          thread.submit(() -> {
            guard.serveWhile(() -> isNeeded.get() ? PRIMARY : Passing.NONE, Duration.ofMillis(10));
            return true;
          });
      try {
        for (int i = 0; i < 100; i++) {
          silent.add(connect(frozen));
          assertThat(ask(frozen, "OPTIONS /primary HTTP/1.0\r\n\r\n")).contains(" 200 ");
        }
        assertThat(silent.getFirst().getInputStream().read())
            .as("the oldest is closed")
            .isEqualTo(-1);
        assertThat(ask(frozen, "x".repeat(100_000))).contains(" 503 ", "\"error\":\"down\"");
      } finally {
        isNeeded.set(false);
        for (Socket client : silent) {
          client.close();
        }
      }
      serving.get();
    }
  }

  private static Socket connect(ServerSocket server) throws IOException {
    Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
    client.setSoTimeout(30_000);
    return client;
  }

  private static String ask(ServerSocket server, String request) throws IOException {
    try (Socket client = connect(server)) {
      client.getOutputStream().write(request.getBytes(US_ASCII));
      return new String(client.getInputStream().readAllBytes(), US_ASCII);
    }
  }
}
