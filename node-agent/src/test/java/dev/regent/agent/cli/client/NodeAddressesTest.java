package dev.regent.agent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which nodes a command asks by default. */
class NodeAddressesTest {
  private static final String CLUSTER =
      """
      regent.cell {
        name = shop
        nodes = [
          { name = a, role = data, host = 127.0.0.1, http-port = PORT_A }
          { name = b, role = data, host = 127.0.0.1, http-port = PORT_B, cluster-port = 2 }
          { name = w, role = witness, host = 127.0.0.1, http-port = PORT_W, cluster-port = 4 }
        ]
        databases = [
          {
            name = orders
            voters = [a, b, w]
            data-nodes = [{ node = a }, { node = b, port = 5433 }]
          }
        ]
      }
      """;

  private final ScriptedNode node = new ScriptedNode();
  @TempDir Path directory;

  @BeforeEach
  void configureThisMachineAsTheWitness() throws IOException {
    Files.writeString(
        directory.resolve("cell.conf"),
        CLUSTER
            .replace("PORT_A", port(node.url()))
            .replace("PORT_B", port(ScriptedNode.deadUrl()))
            .replace("PORT_W", port(ScriptedNode.deadUrl())));
    Files.writeString(
        directory.resolve("node.conf"), "include required(\"cell.conf\")\nregent.self = w\n");
    node.withOrders(Bodies.serving("a", "3.17", "2.9"));
  }

  private static String port(String url) {
    return url.replaceFirst(".*:", "");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void theNodesOfThisMachinesConfigurationAreAsked() {
    Cli.Run run = status(Map.of("REGENT_CONFIG", directory.resolve("node.conf").toString()));

    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("a is primary");
  }

  @Test
  void explicitAddressesTakePrecedence() {
    Cli.Run run = status(Map.of("REGENT_CONFIG", "/no/such/file", "REGENT_URL", node.url()));

    assertThat(run.out()).contains("a is primary");
  }

  @Test
  void aConfigurationThatIsWrongIsNamed() throws IOException {
    Path file = directory.resolve("node.conf");
    Files.writeString(file, "regent.self = w\n");

    Cli.Run run = status(Map.of("REGENT_CONFIG", file.toString()));

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("cannot use " + file, "regent.cluster.nodes");
  }

  private Cli.Run status(Map<String, String> environment) {
    return Cli.run(environment, directory, "status");
  }
}
