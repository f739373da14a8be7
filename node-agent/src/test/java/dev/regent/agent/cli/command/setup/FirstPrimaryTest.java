package dev.regent.agent.cli.command.setup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.ScriptedNode;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.NodeAddresses;
import dev.regent.agent.cli.syntax.Arguments;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FirstPrimaryTest {
  @ParameterizedTest
  @CsvSource({"true, 0, a is the primary", "false, 1, no primary yet"})
  void onlyAPrimaryThatAMajorityKnowsIsASuccess(boolean quorum, int code, String text) {
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
    AtomicLong now = new AtomicLong();
    try (ScriptedNode node = new ScriptedNode()) {
      node.only(
          "GET /api/v1/databases",
          Bodies.databases("orders").replace("\"quorum\":true", "\"quorum\":" + quorum));
      Terminal terminal =
          new Terminal(
              stream,
              stream,
              false,
              Map.of(),
              Path.of("/nonexistent"),
              () -> now.addAndGet(Duration.ofMinutes(1).toNanos()));
      Arguments arguments = new Arguments();
      arguments.add("--url", node.url());

      assertThat(FirstPrimary.await(NodeAddresses.of(arguments, terminal), "", terminal))
          .isEqualTo(code);
      assertThat(output.toString(StandardCharsets.UTF_8)).contains(text);
    }
  }
}
