package dev.regent.simulation.harness.cluster;

import java.io.File;
import java.io.IOException;
import java.util.List;

/** A way to start or restart a node's daemon. */
public interface DaemonStart {
  /** Starts the daemon, with its output in the node's log. */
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
