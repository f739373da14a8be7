package dev.regent.agent.cli.command.change;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RestartCommandTest {
  private static final String ON_A = Bodies.serving("a", "3.17", "2.9");
  private static final String ON_B = Bodies.serving("b", "3.24", "3.22");
  private static final String PENDING =
      "\"warnings\":[{\"code\":\"pending-restart\",\"message\":\"x\"}],";

  private final ScriptedNode node = new ScriptedNode();

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void standbysComeFirstThenThePrimaryHandsOver() {
    String restarted = revised(ON_A, "3.20");
    node.withOrders(ON_A, Bodies.withUnreachable(ON_A), ON_A, restarted, restarted)
        .withOrders(ON_B, ON_B, revised(ON_B, "3.27"))
        .onCommand("restart", 202, Bodies.accepted("3.18"))
        .onCommand("restart", 202, Bodies.accepted("3.25"))
        .onCommand("switchover", 412, Bodies.error("unfit", "b does not confirm yet"))
        .onCommand("switchover", 200, "{\"possible\":true}")
        .onCommand("switchover", 202, Bodies.accepted("3.21"));

    Cli.Run run = Cli.run("restart", "--url", node.url());

    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isEqualTo(ExitCodes.OK);
    assertThat(run.out())
        .containsSubsequence(
            "b is unreachable",
            "restart PostgreSQL on b",
            "switch over from a",
            "a is running again");
    assertThat(node.commands())
        .satisfiesExactly(
            first -> assertThat(first).contains("/restart {", "\"node\":\"b\""),
            early -> assertThat(early).contains("/switchover {\"dryRun\":true}"),
            tried -> assertThat(tried).contains("/switchover {\"dryRun\":true}"),
            second -> assertThat(second).contains("/switchover {\"by\":"),
            third -> assertThat(third).contains("/restart {", "\"node\":\"a\""));
  }

  /** Each step needs somebody who could take over meanwhile. */
  @Test
  void itStopsWhereTheDatabaseDoesNotComeBack() {
    String alone = revised(ON_A, "3.20").replace("\"redundant\":true", "\"redundant\":false");
    node.withOrders(ON_A, alone).onCommand("restart", 202, Bodies.accepted("3.18"));

    Cli.Run run = Cli.run("restart", "--timeout", "300ms", "--url", node.url());

    assertThat(run.code()).isEqualTo(ExitCodes.FAILED);
    assertThat(run.err()).contains("not finished within");
    assertThat(node.commands()).hasSize(1);
  }

  @Test
  void pendingOnesOnlyAndNothingInADryRun() {
    node.withOrders(ON_A.replaceFirst("(\"node\":\"b\",)", "$1" + PENDING));

    Cli.Run run = Cli.run("restart", "--pending", "--dry-run", "--url", node.url());

    assertThat(run.out()).contains("would restart PostgreSQL on b (");
    assertThat(Cli.run("restart", "--dry-run", "--url", node.url()).out())
        .contains("empties any unlogged tables");
    assertThat(node.commands()).isEmpty();
    assertThat(Cli.run("restart", "--pending", "--node", "b", "--url", node.url()).code())
        .isEqualTo(ExitCodes.USAGE);
  }

  private static String revised(String status, String revision) {
    return status.replaceFirst("\"revision\":\"[0-9.]+\"", "\"revision\":\"" + revision + "\"");
  }
}
