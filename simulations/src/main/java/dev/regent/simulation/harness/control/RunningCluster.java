package dev.regent.simulation.harness.control;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.postgres.Login;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** A cluster on this machine, which a test can observe and inject faults into from outside. */
public interface RunningCluster {
  /** Returns all nodes, sorted. */
  List<NodeId> nodes();

  /** Returns the servers of the data nodes, sorted. */
  List<Server> servers();

  Timings timings();

  PostgresBinaries programs();

  /** Returns the administrator's PostgreSQL settings, in addition to those that Regent sets. */
  Map<String, String> settings();

  /**
   * Returns an ordinary user, who owns the database into which the test's clients insert their
   * rows.
   */
  Login client();

  /** Returns a superuser, for monitoring queries and replication functions. */
  Login superuser();

  NodeControl control(NodeId node);

  /**
   * Returns a factory of threads that run in the given node's network namespace, so that their
   * connections come from that node.
   */
  ThreadFactory threadsOn(NodeId node);

  /** Returns the status from the leader or another node with a quorum, or empty without one. */
  Optional<ClusterStatus> status();

  /** Requests a switchover. */
  CommandAnswer switchover(NodeId target);

  /** Returns a line for each recent event in one node's ledger, oldest first. */
  List<String> history(NodeId node);

  /** Returns the daemons' log files. The log of a daemon that has not started may not exist. */
  List<Path> logs();

  /** Returns the directory for the output of the tools that drills run. */
  Path scratch();
}
