package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs that write their requests by hand: load balancers, probes, old scripts. */
class PlainClientsTest {
  private static RunningServer server;
  private static RawRequests requests;

  @BeforeAll
  static void startAPrimary() {
    server = new RunningServer();
    requests = new RawRequests(server.address);
    server.access.become(Samples.primary(), Reports.primary(), 100);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "OPTIONS /master HTTP/1.0",
        "OPTIONS / HTTP/1.0",
        "HEAD /primary HTTP/1.0",
        "GET /primary HTTP/1.0",
        "GET /primary HTTP/1.0|Connection: keep-alive",
        "GET /primary HTTP/1.0|Host:",
        "GET /primary HTTP/1.1|Host:",
        "GET /primary HTTP/1.0|User-Agent: KeepAliveClient|Host: 10.0.0.1:7480",
        "GET /primary HTTP/1.1|Host: db_1:7480|Connection: close",
        "GET http://10.0.0.1:7480/primary HTTP/1.0",
        "GET http://db1/primary HTTP/1.1|Host: db1",
        "GET /primary?since={now|then} HTTP/1.0",
        "GET /primary HTTP/1.0|User-Agent: half (a comment",
      })
  void aProbeIsAnsweredHoweverItAsks(String request) {
    String answer = requests.send(request.split("\\|(?=[A-Z][A-Za-z-]*:)"));

    assertThat(answer).startsWith("HTTP/1.1 200 ");
  }

  @Test
  void theAnswerIsTheNodesOwn() {
    assertThat(requests.code("OPTIONS /replica HTTP/1.0")).isEqualTo(503);
    assertThat(requests.code("HEAD /replica HTTP/1.0")).isEqualTo(503);
  }

  @Test
  void aProbeThatClosesEarlyDoesNotAffectOtherClients() throws IOException {
    for (int i = 0; i < 50; i++) {
      try (Socket socket = new Socket(server.address.host(), server.address.port())) {
        // Half of the clients send nothing, and the others do not wait for the response.
        socket.setSoLinger(true, 0);
        if (i % 2 == 0) {
          socket
              .getOutputStream()
              .write("OPTIONS /master HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        }
      }
    }

    assertThat(requests.code("OPTIONS /master HTTP/1.0")).isEqualTo(200);
  }
}
