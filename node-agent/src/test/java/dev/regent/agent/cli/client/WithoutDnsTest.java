package dev.regent.agent.cli.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ScriptedNode;
import dev.regent.agent.linux.process.OwnAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WithoutDnsTest {
  @Test
  void aCommandReachesItsOwnDaemonWhoseNameNoLongerResolves(@TempDir Path run) throws IOException {
    try (ScriptedNode node = new ScriptedNode().withOrders(Bodies.serving("a", "3.17", "2.9"))) {
      new OwnAddress(run).record("a.invalid", InetAddress.ofLiteral("127.0.0.1"));
      Path file =
          Files.writeString(
              run.resolve("node.conf"),
              """
              regent.cell.nodes = [{ name = a, host = a.invalid, http-port = %d }]
              regent.node.run-directory = "%s"
              """
                  .formatted(URI.create(node.url()).getPort(), run));

      Cli.Run status = Cli.run("status", "--config", file.toString());

      assertThat(status.err()).isEmpty();
      assertThat(status.out()).contains("orders");
    }
  }
}
