package dev.regent.simulation.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.NodeAddresses;
import dev.regent.agent.cli.client.NodeReply;
import dev.regent.config.settings.AccessToken;
import dev.regent.controller.tls.MemberTls;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.backup.NewMachines;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.suite.OrderedSteps;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** W3: a program's orders reach a data node through the witness, and the witness's own do not. */
@Tag("witness-orders")
@ExtendWith(ArchivedClasses.class)
class WitnessOrdersTest extends OrderedSteps {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final NodeId A = new NodeId("a");
  private static final NodeId W = new NodeId("w");
  private static final String API = "POST /api/v1/databases/demo/";
  private static final String WARNING = "unsigned-orders";
  private static final String OWN_TOKEN = UUID.randomUUID().toString();

  private final List<String> called = new CopyOnWriteArrayList<>();
  private NewMachines cluster;
  private HttpServer receiver;
  private String token;

  @Override
  protected void start(Path directory) throws IOException {
    receiver = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    receiver.createContext(
        "/",
        exchange -> {
          called.add(exchange.getRequestURI().getPath());
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    receiver.start();
    closeLater(() -> receiver.stop(0));
    cluster = closeLater(new NewMachines(directory));
    cluster.setUp("--database=demo");
    cluster.awaitRedundant();
    cluster.regent("set-mode", "--mode=availability").succeeded();
    cluster.regent("witness-wal", "disable").succeeded();
    String printed = cluster.regent("token", "create", "ann", "--role=admin").out();
    token = printed.lines().filter(line -> line.matches("\\w{32}")).findAny().orElseThrow();
  }

  @Test
  @Order(1)
  void aProgramWithAValidTokenGivesOrdersAtTheWitness() {
    String url = "http://127.0.0.1:%d/team".formatted(receiver.getAddress().getPort());
    assertThat(
            atWitness(token, API + "add-webhook", "{'name': 'team', 'url': '%s'}".formatted(url)))
        .startsWith("HTTP/1.1 202")
        .contains("Location: /api/v1/databases/demo");
    assertThat(atWitness(token, "PATCH /config", "{'synchronous_mode_strict': true}"))
        .startsWith("HTTP/1.1 200");
    awaitStatus("\"mode\":\"protection\"");
    String later = "{'mode': 'availability', 'at': '%s'}".formatted(Instant.now().plusSeconds(5));
    assertThat(atWitness(token, API + "set-mode", later)).startsWith("HTTP/1.1 202");
    awaitStatus("\"mode\":\"availability\"");

    assertThat(cluster.regent("history").out()).contains("with the token of ann");
    assertThat(cluster.files(A).state().resolve("demo/accepted-orders")).exists();
    assertThat(status()).doesNotContain(WARNING);
  }

  @Test
  @Order(2)
  void theCommandLineOnTheWitnessSaysWhatToDo() {
    assertThat(cluster.regentOn(W, "set-mode", "--mode=protection").toString())
        .contains("the key of w is not enough", "run it as root on a data node");
  }

  /** The command line takes this answer as a reason to try the next node. */
  @Test
  @Order(3)
  void theKeyOfADataNodeIsSentOnToADataNode() {
    var found =
        (NodeAddresses.Found.Good)
            NodeAddresses.configured("a", cluster.files(A).configuration(), Terminal.ofProcess());
    ClusterClient nodes = new ClusterClient(found.http(), found.nodes().reversed());

    NodeReply reply =
        nodes.command(ClusterClient.BASE + "/demo/set-mode", "{\"mode\":\"protection\"}");

    assertThat(nodes.failures()).singleElement().asString().contains("HTTP 503", "w cannot sign");
    assertThat(((NodeReply.Answered) reply).code()).isEqualTo(202);
    cluster.regent("set-mode", "--mode=availability").succeeded();
  }

  @Test
  @Order(4)
  void aTokenInTheWitnessesOwnFileGivesNoOrder() throws IOException {
    restartWitnessWith("tokens.eve = \"admin %s\"".formatted(AccessToken.digest(OWN_TOKEN)));

    assertThat(atWitness(OWN_TOKEN, API + "remove-webhook", "{'name': 'team'}"))
        .startsWith("HTTP/1.1 401");
  }

  /** A witness that believes the cluster to have no authority writes its orders to the ledger. */
  @Test
  @Order(5)
  void dataNodesIgnoreWhatTheWitnessWritesToTheLedger() throws IOException, SQLException {
    restartWitnessWith("postgres-tls = off");
    forge("remove-webhook", "{'name': 'team'}");
    forge("enable-pooler", "{}");
    forge("enable-witness-wal", "{'node': 'w'}");
    awaitStatus("(webhooks, pooler, witness-wal)");
    forge("set-mode", "{'mode': 'performance'}");
    awaitStatus("(mode, webhooks, pooler, witness-wal)");
    called.clear();
    cluster.regent("notify", "test");

    var softly = new SoftAssertions();
    softly.assertThat(called).contains("/team");
    softly.assertThat(query("SHOW synchronous_standby_names")).startsWith("ANY 1");
    softly.assertThat(hasWalOnWitness()).isFalse();
    softly
        .assertThatThrownBy(() -> new Socket(NewMachines.address(A), 6432).close())
        .isInstanceOf(ConnectException.class);
    softly.assertAll();
  }

  @Test
  @Order(6)
  void anAdministratorsCommandsEndTheWarning() throws IOException {
    cluster.regent("notify", "remove", "team").succeeded();
    cluster.regent("set-mode", "--mode=performance").succeeded();
    cluster.regent("set-mode", "--mode=availability").succeeded();
    cluster.regent("witness-wal", "enable").succeeded();
    Await.until(LIMIT, "WAL on the witness", this::hasWalOnWitness);
    cluster.regent("witness-wal", "disable").succeeded();
    cluster.regent("pooler", "disable").succeeded();

    Await.result(LIMIT, "no warning", this::status, text -> !text.contains(WARNING));
    cluster.awaitRedundant();
  }

  private boolean hasWalOnWitness() {
    File[] files = cluster.files(W).state().resolve("demo/witness-wal").toFile().listFiles();
    return files != null
        && Stream.of(files).anyMatch(file -> file.isFile() && file.length() > 1024);
  }

  private void forge(String verb, String body) {
    Await.result(
        LIMIT,
        verb,
        () -> atWitness(OWN_TOKEN, API + verb, body),
        answer -> answer.startsWith("HTTP/1.1 202"));
  }

  private void restartWitnessWith(String line) throws IOException {
    Files.writeString(
        cluster.files(W).configuration(),
        "regent.cluster.security.%s%n".formatted(line),
        StandardOpenOption.APPEND);
    cluster.processes().restart(W, DaemonCommand.own(Optional.empty()));
    Await.result(
        LIMIT,
        "the witness knows its token",
        () -> atWitness(OWN_TOKEN, "GET /api/v1/databases/demo", ""),
        answer -> answer.contains("\"quorum\":true"));
  }

  private String query(String sql) throws IOException, SQLException {
    return cluster.value(A, "postgres", sql);
  }

  private String status() {
    return cluster.regent("status", "--json").out().replace("\": ", "\":");
  }

  private void awaitStatus(String part) {
    Await.result(LIMIT, part, this::status, text -> text.contains(part));
  }

  /** Returns the whole response, or why there is none. */
  private static String atWitness(String bearer, String request, String body) {
    String text =
        ("%s HTTP/1.0\r\nAuthorization: Bearer %s\r\nContent-Type: application/json\r\n"
                + "Content-Length: %s\r\n\r\n%s")
            .formatted(request, bearer, body.length(), body.replace('\'', '"'));
    try (Socket socket = MemberTls.visiting(_ -> true).createSocket(NewMachines.address(W), 7481)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException failed) {
      return failed.toString();
    }
  }
}
