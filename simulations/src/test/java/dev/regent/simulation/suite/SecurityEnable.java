package dev.regent.simulation.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.Launcher;
import java.util.List;

/** Secures a cluster that is configured by hand, as docs/security.md describes. */
public final class SecurityEnable {
  private static final String LOG = "/run/securing";

  private SecurityEnable() {}

  /**
   * Runs the command on the first node and joins the others. Returns what the first has printed.
   *
   * @param options further options for every node's command
   */
  public static String run(Launcher hosts, List<NodeId> nodes, String options) {
    NodeId first = nodes.getFirst();
    start(hosts, first, options, "");
    for (NodeId node : nodes.subList(1, nodes.size())) {
      String shown = "grep -A3 '^On %s, run' %s | tail -n +4".formatted(node, LOG);
      String token = hosts.awaitOutput(first, shown, "\\w").strip();
      start(
          hosts, node, options + " --token-file /dev/stdin --join " + hosts.address(first), token);
    }
    for (NodeId node : nodes) {
      assertThat(hosts.awaitOutput(node, "cat " + LOG, "(?m)^exit ")).contains("exit 0");
    }
    return hosts.run(first, "cat " + LOG);
  }

  private static void start(Launcher hosts, NodeId node, String options, String input) {
    hosts.run(
        node,
        ": >%3$s; { echo %s | regent security enable %s; echo exit $?; } >%s 2>&1 </dev/null &"
            .formatted(input, options, LOG));
  }
}
