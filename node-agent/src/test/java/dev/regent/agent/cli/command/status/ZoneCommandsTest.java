package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands show which zones may fail. */
public class ZoneCommandsTest {
  /** The primary a and the witness are in east, and the standby b is in west. */
  public static final String STATUS =
      Bodies.serving("a", "3.17", "2.9")
          .replaceFirst(
              "\\{",
              """
              {"alerts":[],"zoneOutlook":{"text":"zone west may fail, but not east",
              "commitsInTwoZones":false,"nodesWithoutZone":[],"zones":[
              {"name":"east","nodes":["a","w"],"mayFail":false,"reason":"why","advice":"how"},
              {"name":"west","nodes":["b"],"mayFail":true,"reason":null,"advice":null}]},
              """);

  private final ScriptedNode node = new ScriptedNode().withOrders(STATUS);

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void theStatusHasTheAnswerTheZonesAndTheReasons() {
    assertThat(Cli.run("status", "--url", node.url()).out().lines())
        .contains(
            "orders: a is primary, redundant; zone west may fail, but not east",
            "east  a, w   no",
            "west  b      yes",
            "zones: a commit can be acknowledged while it is in one zone only",
            "zones: east must not fail: why; how");
  }

  @Test
  void theCheckEndsWithTheAnswer() {
    assertThat(Cli.run("check", "--url", node.url()).out())
        .isEqualTo(
            "REGENT OK - orders: a is primary, redundant; zone west may fail, but not east\n");
  }

  @Test
  void aRemovalSaysWhatItChanges() {
    node.onCommand(
        "remove-node", 200, "{\"details\":\"b leaves\",\"zoneEffect\":\"none may fail\"}");

    Cli.Run run = Cli.run("remove-node", "--node", "b", "--dry-run", "--url", node.url());

    assertThat(run.code()).isEqualTo(ExitCodes.OK);
    assertThat(run.out()).containsPattern("zones +none may fail").contains("b leaves");
    assertThat(node.commands()).allMatch(command -> command.contains("\"dryRun\":true"));
  }
}
