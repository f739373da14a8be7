package dev.regent.controller.http;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.regent.config.settings.AccessRole;
import dev.regent.config.settings.AccessToken;
import dev.regent.config.settings.ClusterSecurity;
import dev.regent.config.settings.PostgresTls;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.SSLSocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Permissions that depend on more than the request: what is listed now, and what is scheduled. */
class RevokedAccessTest {
  private static final String DATABASE = "/api/v1/databases/orders";
  private static final String PROTECTION = "{\"mode\":\"protection\"}";
  private static final String CANCEL = "{\"operation\":\"3.17\"}";

  @TempDir static Path directory;
  private static volatile ClusterSecurity security;
  private static ClusterSecurity complete;
  private static RunningServer server;
  private static SSLSocketFactory anonymous;
  private static SSLSocketFactory withCertificate;
  private static MemberTls tls;
  private static KeyDigest clientKey;

  @BeforeAll
  static void start() throws IOException {
    KeyMaker.make(directory.resolve("node"), Samples.A);
    KeyMaker.make(directory.resolve("client"), Samples.B);
    MemberKey node = MemberKey.read(directory.resolve("node"));
    MemberKey client = MemberKey.read(directory.resolve("client"));
    complete =
        new ClusterSecurity(
            new TreeMap<>(
                Map.of(
                    Samples.A,
                    node.digest(),
                    Samples.B,
                    new KeyDigest("b".repeat(64)),
                    Samples.W,
                    new KeyDigest("c".repeat(64)))),
            new TreeMap<>(
                Map.of(
                    "otto", new AccessToken(AccessRole.OPERATOR, AccessToken.digest("o")),
                    "ada", new AccessToken(AccessRole.ADMIN, AccessToken.digest("a")))),
            new TreeMap<>(
                Map.of("carl", new AccessToken(AccessRole.READER, client.digest().hex()))),
            PostgresTls.OFF);
    security = complete;
    clientKey = client.digest();
    tls = MemberTls.of(Samples.A, node, () -> security, (_, _) -> {});
    server =
        new RunningServer(new HttpAuthenticator.Keyed(tls, () -> SecuredSettings.with(security)));
    anonymous = MemberTls.visiting(node.digest());
    ClusterSecurity ofClient =
        new ClusterSecurity(
            new TreeMap<>(Map.of(Samples.A, node.digest(), Samples.B, client.digest())),
            new TreeMap<>(),
            new TreeMap<>(),
            PostgresTls.OFF);
    withCertificate =
        MemberTls.of(Samples.B, client, () -> ofClient, (_, _) -> {}).socketsTo(Samples.A);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @BeforeEach
  void reset() {
    security = complete;
    server.access.asked.clear();
    server.access.become(Samples.primary());
  }

  @Test
  void removingATokenOrACertificateEndsItsEventStream() throws IOException {
    String request = "GET " + DATABASE + "/events";
    try (BufferedReader byToken = send(anonymous, request, "o", "");
        BufferedReader byCertificate = send(withCertificate, request, "", "")) {
      assertThat(byToken.lines().anyMatch("event: status"::equals)).isTrue();
      assertThat(byCertificate.lines().anyMatch("event: status"::equals)).isTrue();

      security =
          new ClusterSecurity(complete.keys(), new TreeMap<>(), new TreeMap<>(), PostgresTls.OFF);

      // A chunk of length 0 ends the response.
      assertThat(byToken.lines().limit(100).anyMatch("0"::equals)).isTrue();
      assertThat(byCertificate.lines().limit(100).anyMatch("0"::equals)).isTrue();
    }
  }

  @Test
  void anExclusionEndsTheConnectionsWithThatNodesKeyOnly() throws IOException {
    security = with(Samples.B, clientKey);
    String events = "GET " + DATABASE + "/events";
    try (BufferedReader idle = send(withCertificate, "GET /liveness", "", "");
        BufferedReader stream = send(withCertificate, events, "o", "");
        BufferedReader other = send(anonymous, events, "o", "")) {
      assertThat(idle.readLine()).startsWith("HTTP/1.1");
      assertThat(stream.lines().anyMatch("event: status"::equals)).isTrue();
      assertThat(other.lines().anyMatch("event: status"::equals)).isTrue();

      security = with(Samples.B, ClusterSecurity.inPlaceOf(clientKey));
      tls.closeRevoked();

      assertEnds(idle);
      assertEnds(stream);
      server.access.become(Samples.at(Samples.revision(3, 99)));
      assertThat(other.lines().anyMatch(line -> line.contains("3.99"))).isTrue();
    }
  }

  private static void assertEnds(BufferedReader connection) {
    try {
      assertThat(connection.lines().limit(100).count()).isLessThan(100);
    } catch (UncheckedIOException ended) {
      assertThat(ended.getCause()).isNotInstanceOf(SocketTimeoutException.class);
    }
  }

  /** The client's key is also the certificate of an admin, unless it belongs to a node. */
  private static ClusterSecurity with(NodeId node, KeyDigest key) {
    var keys = new TreeMap<>(complete.keys());
    keys.put(node, key);
    var clients = Map.of("carl", new AccessToken(AccessRole.ADMIN, clientKey.hex()));
    return new ClusterSecurity(
        keys,
        complete.tokens(),
        new TreeMap<>(key.equals(clientKey) ? Map.of() : clients),
        PostgresTls.VERIFY_FULL);
  }

  @Test
  void aWitnessRedirectsACertificatesOrderToADataNodeThatIsNotExcluded() throws IOException {
    server.access.become(
        Samples.voter(
            Samples.W,
            Samples.following(Optional.of(Samples.A), 100),
            Samples.PRIMARY_ON_A,
            Samples.healthyBoard()));
    security = with(Samples.B, new KeyDigest("b".repeat(64)));
    String path = DATABASE + "/set-mode";
    String location = "Location: https://%s:7481" + path + "?database=orders";
    try (BufferedReader response = send(withCertificate, "POST " + path, "", PROTECTION)) {
      assertThat(head(response))
          .contains("HTTP/1.1 307 Temporary Redirect", location.replace("%s", "a"));
    }

    security = with(Samples.A, ClusterSecurity.inPlaceOf(clientKey));
    try (BufferedReader response = send(withCertificate, "POST " + path, "", PROTECTION)) {
      assertThat(head(response)).contains(location.replace("%s", "b"));
    }
    assertThat(server.access.asked).isEmpty();
  }

  private static List<String> head(BufferedReader response) {
    return response.lines().takeWhile(line -> !line.isEmpty()).toList();
  }

  @Test
  void cancellingACommandNeedsTheRoleThatTheCommandNeeds() throws IOException {
    schedule(new Command.SetMode(Optional.of(ProtectionMode.PROTECTION), Optional.empty(), "ada"));
    assertThat(cancel("o")).contains(" 403 ");
    assertThat(server.access.asked).isEmpty();
    assertThat(cancel("a")).contains(" 202 ");

    schedule(new Command.Pause("otto"));
    assertThat(cancel("o")).contains(" 202 ");
  }

  @Test
  void anOperatorCannotCancelThroughANodeThatHasNotSeenTheCommandYet() throws IOException {
    assertThat(cancel("o")).contains(" 404 ");
    assertThat(server.access.asked).isEmpty();
  }

  private static void schedule(Command command) {
    Instant later = Instant.parse("2030-01-01T00:00:00Z");
    server.access.become(
        Samples.after(LedgerEvent.CommandScheduled.of(new Command.Schedule(command, later))));
  }

  private static String cancel(String token) throws IOException {
    return status("POST " + DATABASE + "/cancel", token, CANCEL);
  }

  private static BufferedReader send(
      SSLSocketFactory sockets, String request, String token, String body) throws IOException {
    Socket socket = sockets.createSocket(server.address.host(), server.address.port());
    socket.setSoTimeout(20_000);
    String text =
        "%s HTTP/1.1\r\nHost: a\r\n%sContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
            .formatted(
                request,
                token.isEmpty() ? "" : "Authorization: Bearer " + token + "\r\n",
                body.length(),
                body);
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return new BufferedReader(
        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
  }

  @Test
  void anExpiredTokenIsRefused() throws IOException {
    var expired =
        new AccessToken(AccessRole.ADMIN, AccessToken.digest("a"), Optional.of(Instant.now()));
    security = new ClusterSecurity(complete.keys(), new TreeMap<>(Map.of("ada", expired)));

    assertThat(cancel("a")).contains(" 401 ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "secrets",
        "admit",
        "exclude",
        "disconnection",
        "security",
        "add-token",
        "revoke-token",
        "rotate",
        "change-client-names",
        "diagnostics"
      })
  void anOperatorHasNoAccessToKeysTokensOrLogs(String action) throws IOException {
    try (BufferedReader response = send(anonymous, "POST /api/v1/node/" + action, "o", "{}")) {
      assertThat(response.readLine()).contains(" 403 ");
    }
  }

  @Test
  void theAuditLogHasCommandsAndRefusalsButNoQuestionsOrSecrets() throws IOException {
    Logger audit = (Logger) LoggerFactory.getLogger("audit");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    audit.setLevel(Level.INFO);
    audit.addAppender(log);
    String hook = "{\"name\":\"chat\",\"url\":\"https://chat.example/hush\",\"by\":\"eve\"}";
    try {
      status("GET " + DATABASE + "/audited", "o", "");
      status("GET " + DATABASE + "/audited?token=hush", "hush", "");
      status("POST " + DATABASE + "/add-webhook", "o", hook);
      status("POST " + DATABASE + "/add-webhook", "a", hook);
    } finally {
      audit.detachAppender(log);
    }

    String arguments = ",'by':'eve','name':'chat'}";
    String request = "'request':'POST /api/v1/databases/orders/add-webhook'";
    assertThat(log.list)
        .map(line -> line.getFormattedMessage().replace('"', '\''))
        .filteredOn(line -> line.matches(".*(/audited|'eve').*"))
        .containsExactly(
            "{'event':'refused','from':'127.0.0.1','caller':'an invalid token',"
                + "'request':'GET /api/v1/databases/orders/audited','status':401}",
            "{'event':'refused','from':'127.0.0.1','caller':'the token of otto',%s,'status':403%s"
                .formatted(request, arguments),
            "{'event':'command','from':'127.0.0.1','caller':'the token of ada',%s,'status':202%s"
                .formatted(request, arguments));
  }

  private static String status(String request, String token, String body) throws IOException {
    try (BufferedReader response = send(anonymous, request, token, body)) {
      return response.readLine();
    }
  }
}
