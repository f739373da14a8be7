package dev.regent.agent.cli.command.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.NodeTls;
import dev.regent.controller.tls.MemberKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the output of the commands from a machine's first key until it knows the other nodes. */
class KeyCommandTest {
  private static final String CLUSTER =
      """
      regent.self = SELF
      regent.node.state-directory = "DIR/state-SELF"
      regent.node.postgres = [{ database = orders, data-directory = "DIR/data-SELF" }]
      regent.cell {
        name = shop
        nodes = [
          { name = a, role = data, host = 127.0.78.1, cluster-port = PORT, http-port = 1 }
          { name = b, role = data, host = 127.0.78.2, cluster-port = PORT, http-port = 1 }
          { name = w, role = witness, host = 127.0.78.3, cluster-port = PORT, http-port = 1 }
        ]
        databases = [
          { name = orders, voters = [a, b, w], data-nodes = [{ node = a }, { node = b }] }
        ]
        SECURITY
      }
      """;
  private static final String NOBODYS = "0".repeat(64);

  @TempDir Path directory;
  private String port = "7400";

  @Test
  void aKeyIsCreatedOnceEvenIfTheSecuritySectionIsIncomplete() throws IOException {
    Cli.Run first = run("a", "key", "security { keys { b = what } }");
    assertThat(first.code()).as(first.err()).isEqualTo(ExitCodes.OK);
    assertThat(first.out()).matches("a = \"[0-9a-f]{64}\"\\R");
    assertThat(run("a", "key", "").out()).isEqualTo(first.out());
    assertThat(run("b", "key", "").out().substring(1)).isNotEqualTo(first.out().substring(1));
  }

  @Test
  void anInvalidKeyFileIsLeftAloneAndGetsAdvice() throws IOException {
    Path file = Files.createDirectory(directory.resolve("state-a")).resolve(MemberKey.FILE);
    Files.writeString(file, "a shopping list");
    Cli.Run run = run("a", "key", "");
    assertThat(run.code()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.err()).contains(file + " is not a node key", "move it away", "regent key");
    assertThat(file).hasContent("a shopping list");
  }

  @Test
  void theDoctorReportsAMissingOrDifferentKey() throws IOException {
    String ownsMissing =
        "security { keys { a = %s1, b = %s2, w = %s3 } }".replace("%s", NOBODYS.substring(1));
    assertThat(run("a", "doctor", ownsMissing).out())
        .containsPattern("(?m)^BAD +key +.*node-key.pem is missing.*regent key");
    run("a", "key", "");
    assertThat(run("a", "doctor", ownsMissing).out())
        .containsPattern("(?m)^BAD +key +this machine's key is .* has 0+1 for a; correct");
  }

  @Test
  void theDoctorAsksTheOthersWhetherTheyKnowThisMachine() throws Exception {
    String keys =
        "security { keys { %s, %s, w = %s } }"
            .formatted(
                run("a", "key", "").out().strip(), run("b", "key", "").out().strip(), NOBODYS);
    MemberKey b = MemberKey.read(directory.resolve("state-b").resolve(MemberKey.FILE));
    assertThat(withOther(server(b, true), keys))
        .containsPattern("(?m)^ok +key ")
        .containsPattern("(?m)^ok +other node's key +b and this machine accept each other's keys");
    assertThat(withOther(server(b, false), keys))
        .containsPattern("(?m)^BAD +other node's key +127.0.78.2:\\d+ refuses this machine");
    assertThat(withOther(server(b, true), keys.replace(b.digest().hex(), "1".repeat(64))))
        .containsPattern(
            "(?m)^BAD +other node's key .*: the key " + b.digest() + " is not the one");
    assertThat(withOther(new ServerSocket(0, 5, InetAddress.getByName("127.0.78.2")), keys))
        .containsPattern(
            "(?m)^BAD +other node's key .* refuses this machine: its regent.cluster.security.keys"
                + " is missing");
  }

  private Cli.Run run(String self, String command, String security) throws IOException {
    String text =
        CLUSTER
            .replace("SELF", self)
            .replace("DIR", directory.toString())
            .replace("PORT", port)
            .replace("SECURITY", security);
    Path file = Files.writeString(directory.resolve(self + ".conf"), text);
    return Cli.run(Map.of("REGENT_CONFIG", file.toString()), directory, command);
  }

  /** Returns what the doctor prints on a while this server stands in for b. */
  private String withOther(ServerSocket server, String keys) throws IOException {
    port = Integer.toString(server.getLocalPort());
    try (server) {
      Thread.ofVirtual().start(() -> answer(server));
      return run("a", "doctor", keys).out();
    }
  }

  /** Returns the server of another node, which accepts this machine's key if {@code isKnowing}. */
  private static ServerSocket server(MemberKey key, boolean isKnowing)
      throws GeneralSecurityException, IOException {
    SSLServerSocket server =
        (SSLServerSocket)
            NodeTls.of(key, isKnowing)
                .getServerSocketFactory()
                .createServerSocket(0, 5, InetAddress.getByName("127.0.78.2"));
    server.setNeedClientAuth(true);
    return server;
  }

  /**
   * Like a node, waits for data after the handshake and closes a connection whose handshake fails.
   */
  private static void answer(ServerSocket server) {
    while (!server.isClosed()) {
      try {
        Socket socket = server.accept();
        Thread.ofVirtual()
            .start(() -> {
              try (socket) {
                if (socket.getInputStream().read() >= 0 && server instanceof SSLServerSocket) {
                  socket.getInputStream().readAllBytes();
                }
              } catch (IOException ended) {
                // The client was only probing the port.
              }
            });
      } catch (IOException closed) {
        return;
      }
    }
  }
}
