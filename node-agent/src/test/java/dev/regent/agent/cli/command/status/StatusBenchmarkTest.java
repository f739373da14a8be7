package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("benchmark")
@Isolated
class StatusBenchmarkTest {
  @Test
  void twoNodesThatAreAwayCostNoTime() {
    try (ScriptedNode node = new ScriptedNode()) {
      node.leadingOrders(Bodies.serving("a", "3.17", "2.9"));
      String away = ScriptedNode.frozenUrl() + "," + ScriptedNode.frozenUrl() + ",";
      long start = System.nanoTime();

      Cli.Run run = Cli.run("status", "--url", away + node.url());

      assertThat(run.code()).isEqualTo(ExitCodes.OK);
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMillis(1900));
    }
  }
}
