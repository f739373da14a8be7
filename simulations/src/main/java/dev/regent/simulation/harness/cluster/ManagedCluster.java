package dev.regent.simulation.harness.cluster;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.CommandAnswer;
import dev.regent.simulation.harness.control.RunningCluster;
import java.util.Map;
import java.util.Optional;

/**
 * A cluster that Regent's daemons manage. In addition to {@link RunningCluster}, it lets a fault
 * send a command to a chosen node, and find the nodes' files.
 */
public interface ManagedCluster extends RunningCluster {
  /** Gives a command to this node and to no other. The node forwards it to the leader. */
  CommandAnswer ask(NodeId node, String command, Map<String, Object> fields);

  /** Returns the nodes' directories, or nothing if each machine has its own file system. */
  Optional<ClusterDirectory> directory();
}
