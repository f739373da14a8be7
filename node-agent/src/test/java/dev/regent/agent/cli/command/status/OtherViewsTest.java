package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Bodies;
import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.ScriptedNode;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The status as a tree, explained, and as YAML. */
class OtherViewsTest {
  private static final String SERVING = Bodies.serving("b", "3.10", "2.9");

  @AutoClose private final ScriptedNode node = new ScriptedNode();

  @Test
  void theTreeShowsAStandbyBelowItsUpstream() {
    node.withOrders(SERVING);

    assertThat(Cli.run("topology", "--url", node.url()).out())
        .endsWith(
            """
            NODE  ROLE     POSTGRESQL        LAG     SYNC  ENDPOINT
            b     primary  writable          -       -     db1:5432
            + a   standby  streaming from b  4.0 kB  yes   db2:5432
            w     witness  -                 -       -     -
            """);
  }

  @Test
  void theTreeShowsASilentStandbyWithoutAnUpstream() {
    node.withOrders(SERVING.replace("90,\"reportFresh\":true", "9000"));

    assertThat(Cli.run("topology", "--url", node.url()).out())
        .contains("\na     standby  not reporting");
  }

  @Test
  void aDryRunFindsTheNodesThatCouldTakeOver() {
    node.withOrders(SERVING)
        .onCommand("switchover", 412, Bodies.error("unfit", "it lags"))
        .onCommand("switchover", 200, "{}");

    assertThat(Cli.run("explain", "--url", node.url()).out()).contains("  a: no, it lags\n");
    assertThat(Cli.run("explain", "--url", node.url()).out()).contains("  a: yes\n");
    assertThat(node.commands()).hasSize(2).allMatch(sent -> sent.contains("\"dryRun\":true"));
  }

  @Test
  void aBlockedFailoverIsExplainedWithItsFix() {
    node.withOrders(
        Bodies.status("revoked", "a", "3.18", "2.9")
            .replace("\"waitingFor\":null", "\"waitingFor\":\"waiting-for-slots\""));

    assertThat(Cli.run("explain", "--url", node.url()).out())
        .contains("waiting-for-slots (reason to wait)", "What to do: Wait 4 s");
    assertThat(node.commands()).isEmpty();
  }

  @Test
  void yamlHasTheValuesOfJsonWithTheirTypes() {
    node.withOrders(SERVING);

    String yaml = Cli.run("status", "--yaml", "--url", node.url()).out();

    assertThat(yaml).startsWith("---\nname: orders\n").contains("revision: '3.10'\n");
    assertThat(new Yaml().<Object>load(yaml)).isEqualTo(new Yaml().<Object>load(SERVING));
    assertThat(Cli.run("status", "--yaml", "--json").code()).isEqualTo(ExitCodes.USAGE);
  }
}
