package dev.regent.simulation.harness.cluster;

import java.io.File;
import java.io.IOException;
import java.util.List;

/** How a node's daemon is started, and started again. */
public interface DaemonStart {
  /** Starts it; what it prints goes to the node's log. */
  Process start(NodePlan node) throws IOException;

  /** Runs a command with its output in the node's log. */
  static Process logged(NodePlan node, List<String> command) throws IOException {
    return new ProcessBuilder(command)
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(node.files().daemonLog().toFile()))
        .start();
  }
}
