package dev.regent.agent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.NodeTls;
import dev.regent.agent.cli.ScriptedNode;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.AccessToken;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import dev.regent.protocol.KeyDigest;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the credentials that the command line presents to a secured cluster. */
class SecuredCommandsTest {
  private static final String CLUSTER =
      """
      regent.self = w
      regent.node.state-directory = "DIR/state"
      regent.cell {
        name = shop
        nodes = [
          { name = a, role = data, host = 127.0.0.1, cluster-port = 1, https-port = PORT }
          { name = b, role = data, host = 127.0.78.2, https-port = 2 }
          { name = w, role = witness, host = 127.0.78.3, https-port = 2 }
        ]
        databases = [
          { name = orders, voters = [a, b, w], data-nodes = [{ node = a }, { node = b }] }
        ]
        security.keys { a = KEY_A, b = KEY_B, w = KEY_W }
      }
      """;

  @TempDir static Path keys;
  @TempDir Path directory;
  private ScriptedNode node;

  @BeforeAll
  static void makeKeys() throws IOException {
    KeyMaker.make(keys.resolve("a"), new NodeId("a"));
    KeyMaker.make(keys.resolve("w"), new NodeId("w"));
  }

  @BeforeEach
  void serve() throws Exception {
    node = new ScriptedNode(NodeTls.of(key("a"), true));
    node.withOrders(Bodies.serving("a", "3.17", "2.9"));
    write(key("a").digest());
  }

  private static MemberKey key(String name) throws IOException {
    return MemberKey.read(keys.resolve(name));
  }

  private void write(KeyDigest ofA) throws IOException {
    Files.writeString(
        directory.resolve("node.conf"),
        CLUSTER
            .replace("DIR", directory.toString())
            .replace("PORT", node.url().replaceFirst(".*:", ""))
            .replace("KEY_A", ofA.hex())
            .replace("KEY_B", "b".repeat(64))
            .replace("KEY_W", key("w").digest().hex()));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Cli.Run status(Map<String, String> more) {
    Map<String, String> environment = new HashMap<>(more);
    environment.put("REGENT_CONFIG", directory.resolve("node.conf").toString());
    environment.put("HOME", directory.toString());
    return Cli.run(environment, directory, "status");
  }

  @Test
  void aUserWithoutCredentialsIsToldWhichAreNeeded() {
    Cli.Run run = status(Map.of());
    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("the cluster is secured", "root", "~/.config/regent/token");
    assertThat(node.passes()).isEmpty();
  }

  @Test
  void theTokenIsTakenFromItsPlaceOrTheNamedFile() throws IOException {
    Files.writeString(directory.resolve("mine"), "secret\n");
    assertThat(status(Map.of(Credentials.ENVIRONMENT, "mine")).out()).contains("a is primary");
    Files.createDirectories(directory.resolve(".config/regent"));
    Files.writeString(directory.resolve(".config/regent/token"), "other");
    assertThat(status(Map.of()).out()).contains("a is primary");
    assertThat(node.passes()).contains("Bearer secret", "Bearer other");
    assertThat(status(Map.of(Credentials.ENVIRONMENT, "none")).err())
        .contains("none: no such file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aTokenFileMayBeSavedByAWindowsEditor(String encoding) throws IOException {
    Files.writeString(directory.resolve("mine"), "\ufeffsecret\r\n", Charset.forName(encoding));

    assertThat(status(Map.of(Credentials.ENVIRONMENT, "mine")).code()).isEqualTo(ExitCodes.OK);
    assertThat(node.passes()).containsOnly("Bearer secret");
  }

  @Test
  void aTokenFileWithASecondLineIsNeitherSentNorQuoted() throws IOException {
    Files.writeString(directory.resolve("mine"), "secret\r\nX-Other: header\n");

    assertThat(status(Map.of(Credentials.ENVIRONMENT, "mine")).err())
        .contains("on one line")
        .doesNotContain("secret");
    assertThat(node.passes()).isEmpty();
  }

  @Test
  void onANodeOfTheClusterItsKeyIsEnough() throws IOException {
    Files.createDirectory(directory.resolve("state"));
    Files.copy(keys.resolve("w"), directory.resolve("state").resolve(MemberKey.FILE));
    assertThat(status(Map.of()).out()).contains("a is primary");
    assertThat(node.passes()).containsOnly("null");
  }

  @Test
  void aServerThatPosesAsANodeGetsNoToken() throws IOException {
    write(new KeyDigest("a".repeat(64)));
    Files.writeString(directory.resolve("mine"), "secret");
    assertThat(status(Map.of(Credentials.ENVIRONMENT, "mine")).code())
        .isEqualTo(ExitCodes.NO_ANSWER);
    assertThat(node.passes()).isEmpty();
  }

  @Test
  void aTokenIsPrintedOnceWithTheLineThatLetsItIn() {
    Cli.Run run = Cli.run("token", "ann", "--role", "operator");
    List<String> lines = run.out().lines().toList();
    assertThat(lines.getFirst()).matches("[0-9a-f]{32}");
    assertThat(lines.getLast())
        .isEqualTo("ann = \"operator %s\"".formatted(AccessToken.digest(lines.getFirst())));
    assertThat(Cli.run("token", "ann").err()).contains("reader, operator, admin");
    assertThat(Cli.run("token", "--role", "admin").err()).contains("specify a name for the token");
  }

  @Test
  void aWitnessIsShownNoToken() {
    var settings = (LoadResult.Loaded) ConfigLoader.load(directory.resolve("node.conf"));

    assertThat(new Credentials(Optional.empty(), Optional.of("secret")).ways(settings).keySet())
        .extracting(URI::getHost)
        .containsExactly("127.0.0.1", "127.0.78.2");
  }

  @Test
  void aClientCertificateIsListedByItsKey() throws IOException {
    assertThat(
            Cli.run(
                    "token",
                    "ann",
                    "--role",
                    "reader",
                    "--certificate",
                    keys.resolve("a").toString())
                .out())
        .isEqualTo("ann = \"reader %s\"%n", key("a").digest());
  }

  @Test
  void anAnswerUnderAnotherNodesNameIsRejected() throws IOException {
    node.only(
        "GET /api/v1/databases/orders",
        Bodies.serving("a", "3.17", "2.9").replace("\"answeredBy\":\"a\"", "\"answeredBy\":\"b\""));
    Files.writeString(directory.resolve("mine"), "secret");

    assertThat(status(Map.of(Credentials.ENVIRONMENT, "mine")).err())
        .contains("has the key of a, but answers under another name");
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup setup --repository=/mnt --options-file=keys", "settings edit"})
  void aWitnessThatCallsItselfThePrimaryGetsNoSecretAndSuppliesNoSettings(String command)
      throws IOException {
    Path config = directory.resolve("node.conf");
    Files.writeString(
        config,
        Files.readString(config)
            .replace("a, role = data", "a, role = witness")
            .replace("{ node = a }", "{ node = c }")
            .replace(
                "{ name = w,",
                "{ name = c, role = data, host = 127.0.78.4, https-port = 2 }\n{ name = w,")
            .replace("[a, b, w]", "[b, c, w]")
            .replace("keys {", "keys { c = %s,".formatted("c".repeat(64))));
    Files.copy(
        keys.resolve("w"),
        Files.createDirectory(directory.resolve("state")).resolve(MemberKey.FILE));
    Files.writeString(directory.resolve("keys"), "repo1-cipher-pass=hush");
    node.onCommand("backup-setup", 200, "{}").only("GET /api/v1/databases/orders/settings", "{}");
    Map<String, String> environment =
        Map.of("REGENT_CONFIG", "" + config, "HOME", "" + directory, "EDITOR", "true");
    assertThat(Cli.run(environment, directory, "status").out()).contains("a is primary");

    Cli.Run run = Cli.run(environment, directory, command.split(" "));

    assertThat(node.commands()).isEmpty();
    assertThat(run.code()).as(run.err()).isEqualTo(ExitCodes.NO_ANSWER);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "list", "revoke"})
  void aTokenMayStillHaveTheNameOfASubcommand(String name) {
    assertThat(Cli.run("token", name, "--role", "reader").out()).contains(name + " = \"reader ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"90", "2020-01-01", "2027-02-30", "soon"})
  void anUnclearOrPastExpiryIsRefused(String when) {
    Cli.Run run = Cli.run("token", "create", "ann", "--role=reader", "--expires=" + when);

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("such as 90d");
  }
}
