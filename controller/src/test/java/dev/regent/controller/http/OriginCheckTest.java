package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Programs may send commands under any name of the node. Pages of other sites may not. */
class OriginCheckTest {
  private static RunningServer server;
  private static RawRequests requests;

  @BeforeAll
  static void start() {
    server = new RunningServer();
    requests = new RawRequests(server.address);
    server.access.become(Samples.primary());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void forget() {
    server.access.asked.clear();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.1:7480",
        "192.0.2.7",
        "[2001:db8::1]:7480",
        "localhost:7480",
        "db1",
        "DB2.example.org:7480",
        "db2.example.org.:7480",
        "regent.example.net",
        "orders.example.com:7480",
      })
  void aProgramMayUseEveryNameThatLeadsHere(String host) {
    assertThat(pause("Host: " + host)).startsWith("HTTP/1.1 202 ");
    assertThat(server.access.asked).hasSize(1);
  }

  @Test
  void aProgramNeedNotNameAHost() {
    String answer =
        requests.send(
            "POST /api/v1/databases/orders/pause HTTP/1.0",
            "Content-Type: application/json",
            "Content-Length: 0");

    assertThat(answer).startsWith("HTTP/1.1 202 ");
  }

  @Test
  void dnsRebindingCannotSendACommand() {
    String answer = pause("Host: evil.example:7480");

    assertThat(answer)
        .startsWith("HTTP/1.1 403 ")
        .contains("\"forbidden\"", "evil.example", "regent.node.http-names");
    assertThat(server.access.asked).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: 10.0.0.1:7480|Origin: http://evil.example",
        "Host: 10.0.0.1:7480|Origin: http://10.0.0.1:3000",
        "Host: 10.0.0.1:7480|Origin: null",
        "Host: evil.example:7480|Origin: http://evil.example:7480",
        "Host: orders.example.com:7480|Origin: http://orders.example.com:7480",
      })
  void aPageOfAnotherSiteCannotSendACommand(String headers) {
    assertThat(pause(headers.split("\\|"))).startsWith("HTTP/1.1 403 ");
    assertThat(server.access.asked).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: db2.example.org:7480|Origin: http://db2.example.org:7480",
        "Host: 10.0.0.1:7480|Origin: https://regent.example.net",
      })
  void aPageOfTheClusterMaySendACommand(String headers) {
    assertThat(pause(headers.split("\\|"))).startsWith("HTTP/1.1 202 ");
  }

  @Test
  void readingNeedsNoKnownName() {
    assertThat(requests.code("GET /api/v1/databases/orders HTTP/1.1", "Host: evil.example"))
        .isEqualTo(200);
  }

  private static String pause(String... headers) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "POST /api/v1/databases/orders/pause HTTP/1.1",
                "Content-Type: application/json",
                "Content-Length: 0"));
    lines.addAll(List.of(headers));
    return requests.send(lines.toArray(String[]::new));
  }
}
