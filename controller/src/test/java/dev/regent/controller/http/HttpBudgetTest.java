package dev.regent.controller.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.controller.Damage;
import dev.regent.controller.TlsSamples;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds the HTTP ports to the budget in docs/internals/security.md. */
@Tag("process")
@Execution(ExecutionMode.SAME_THREAD)
class HttpBudgetTest {
  private static final long BUDGET_BYTES = 20 << 20;
  private static final SSLSocketFactory TLS = MemberTls.visiting(_ -> true);
  private static final String HEALTH = "GET /primary?lag=1MB HTTP/1.1\r\nHost: a\r\n";
  private static final String LOGIN = "POST /api/v1/node/login HTTP/1.1\r\nHost: a\r\n";

  /** Is just within every limit on what is kept of a head. */
  private static final String LARGEST =
      " %s?%s HTTP/1.1\r\nHost: a\r\nConnection: a%s%s\r\n"
          .formatted(
              "/".repeat(24) + "api/v1/node/login",
              "x".repeat(2000),
              ",a".repeat(20),
              "x".repeat(2950));

  private static SmallHeapServer server;
  private static long idleBytes;

  private final List<Socket> clients = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    server = new SmallHeapServer(directory);
    for (Endpoint port : ports()) {
      ask(port, "GET /metrics HTTP/1.0\r\n\r\n");
      ask(port, LOGIN + "Content-Length: 2\r\n\r\n{}");
    }
    assertHealthy();
    idleBytes = server.heapBytes();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (Socket client : clients) {
      client.close();
    }
  }

  static Stream<Named<String>> costlyInput() {
    return Stream.of(
        Named.of("unfinished heads", "GET" + LARGEST + "Cookie: " + "x".repeat(50_000)),
        Named.of(
            "unfinished bodies",
            "POST" + LARGEST + "Transfer-Encoding: chunked\r\n\r\n" + "1\r\nx\r\n".repeat(16_000)),
        Named.of("unread metrics", "GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n".repeat(1000)),
        Named.of(
            "unread answers to large requests",
            "GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n".repeat(40)
                + ("GET" + LARGEST + "\r\n").repeat(12)));
  }

  @ParameterizedTest
  @MethodSource("costlyInput")
  void allConnectionsTogetherStayWithinTheBudget(String input) throws IOException {
    for (Endpoint port : ports()) {
      for (int i = 0; i < OpenConnections.MOST; i++) {
        clients.add(connect(port, 2 + i % 4));
      }
    }
    for (int i = 0; i < clients.size(); i++) {
      try {
        clients.get(i).getOutputStream().write(input.getBytes(ISO_8859_1));
      } catch (SocketException closedByServer) {
        // The server may still have counted a connection of the previous test.
        clients.get(i).close();
        clients.set(i, connect(ports().get(i / OpenConnections.MOST), 2 + i % 4));
        clients.get(i).getOutputStream().write(input.getBytes(ISO_8859_1));
      }
    }
    // Each answer takes its turn among the others, so the server advances between the samples.
    for (int sample = 0; sample < 6; sample++) {
      assertHealthy();
      assertThat(server.heapBytes() - idleBytes).isLessThan(BUDGET_BYTES);
    }
  }

  @Test
  void aClosedConnectionKeepsNoMemory() throws IOException {
    for (int i = 0; i < 6 * OpenConnections.MOST; i++) {
      try (Socket client = connect(server.plain, 2)) {
        client.getOutputStream().write((HEALTH + "\r\n").repeat(100).getBytes(ISO_8859_1));
        assertThat(client.getInputStream().read()).isPositive();
        client.setSoLinger(true, 0);
      }
    }
    assertThat(server.heapBytes() - idleBytes).isLessThan(BUDGET_BYTES / 4);
  }

  @Test
  void inputPastALimitIsRefusedBeforeItEnds() throws IOException {
    for (Endpoint port : ports()) {
      assertRefused(port, HEALTH + "Cookie: " + "x".repeat(65_536), 431);
      assertRefused(port, HEALTH + "Cookie: " + "x".repeat(120_000), 431);
      assertRefused(port, HEALTH + "Connection: a\r\n".repeat(100), 431);
      assertRefused(port, "GET /" + "x".repeat(3000), 414);
      assertRefused(port, "\u0016\u0003\u0001", 400);
    }
    assertRefused(server.secured, LOGIN + "Content-Length: 16385\r\n\r\n", 413);
    assertRefused(
        server.secured, LOGIN + "Transfer-Encoding: chunked\r\n\r\n" + "0".repeat(600), 400, 413);
  }

  @Test
  void aBrowserBehindAProxyIsServed() throws IOException {
    String headers =
        "Cookie: %s\r\nAuthorization: Bearer %s\r\n%s\r\n"
            .formatted(
                "session=0123456789; ".repeat(1500),
                "x".repeat(8000),
                "X-Forwarded-For: 192.0.2.1\r\n".repeat(100));
    for (Endpoint port : ports()) {
      assertThat(ask(port, "GET /patroni HTTP/1.0\r\n" + headers)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void noDamagedRequestMakesTheNodeFail() throws IOException {
    List<String> samples =
        List.of(
            HEALTH + "Accept: text/html\r\nAuthorization: Bearer x\r\nOrigin: http://a\r\n\r\n",
            "OPTIONS /replica?database=orders&tag_a=b&mode=write HTTP/1.0\r\n\r\n",
            "GET /ui/main.js HTTP/1.1\r\nHost: [::1]:80\r\nConnection: keep-alive\r\n\r\n",
            LOGIN + "Content-Type: application/json\r\nContent-Length: 12\r\n\r\n{\"code\":\"x\"}",
            LOGIN
                + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n");
    Damage damage = new Damage();
    for (int round = 0; round < 1000; round++) {
      String request = damage.of(samples);
      assertThat(ask(round % 3 == 0 ? server.secured : server.plain, request))
          .as("%.500s", request)
          .doesNotContain("HTTP/1.1 500", "HTTP/1.0 500");
    }
    assertHealthy();
  }

  @Test
  void noDamagedHandshakeHangs() throws IOException {
    List<String> hello = List.of(TlsSamples.clientHello());
    Damage damage = new Damage();
    for (int round = 0; round < 300; round++) {
      try (Socket socket = new Socket(server.secured.host(), server.secured.port())) {
        TlsSamples.exchange(socket, damage.of(hello));
      }
    }
    assertHealthy();
  }

  private static void assertRefused(Endpoint port, String start, Integer... codes)
      throws IOException {
    try (Socket client = connect(port, 1)) {
      long began = System.nanoTime();
      client.getOutputStream().write(start.getBytes(ISO_8859_1));
      String status = new String(client.getInputStream().readNBytes(12), ISO_8859_1);

      assertThat(Integer.parseInt(status.substring(9))).as("%.80s", start).isIn(List.of(codes));
      if (Boolean.getBoolean("regent.benchmark")) {
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(1));
      }
    }
  }

  private static void assertHealthy() throws IOException {
    for (Endpoint port : ports()) {
      assertThat(ask(port, "GET /patroni HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 200");
    }
  }

  private static List<Endpoint> ports() {
    return List.of(server.plain, server.secured);
  }

  private static String ask(Endpoint port, String request) throws IOException {
    try (Socket client = connect(port, 1)) {
      return TlsSamples.exchange(client, request);
    }
  }

  private static Socket connect(Endpoint port, int from) throws IOException {
    Socket socket = new Socket();
    socket.setReceiveBufferSize(4096);
    socket.setSendBufferSize(1 << 20);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(30_000);
    socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0." + from), 0));
    socket.connect(new InetSocketAddress(port.host(), port.port()));
    if (port.equals(server.plain)) {
      return socket;
    }
    SSLSocket secured = (SSLSocket) TLS.createSocket(socket, port.host(), port.port(), true);
    secured.startHandshake();
    return secured;
  }
}
