package dev.regent.simulation.harness.cluster;

import java.io.IOException;

/** How a node's daemon is started, and started again. */
public interface DaemonStart {
  /** Starts it; what it prints goes to the node's log. */
  Process start(NodePlan node) throws IOException;
}
