package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeHost;

/**
 * A model of a high-availability deployment other than Regent, such as Patroni or keepalived with
 * scripts. It models only as much as the scenarios need.
 */
interface Scheme {
  /**
   * Starts all components as if they had long been running, with one primary that every standby
   * follows.
   */
  void begin();

  /** Returns whether this node is the VRRP master or, under Patroni, holds the leader key. */
  boolean leads(SchemeHost host);

  /** Crashes or stops the node's high-availability daemon, depending on the settings. */
  void daemonEnds(SchemeHost host);

  void daemonStarts(SchemeHost host);

  void daemonFreezes(SchemeHost host);

  void daemonWakes(SchemeHost host);

  /** The operator starts the server without changing its configuration. */
  default void serverStartedByHand(SchemeHost host) {
    host.database().start();
  }

  /** The operator switches over to this node. */
  void switchover(SchemeHost to);

  /** The operator promotes this node, regardless of the other nodes. */
  default void failover(SchemeHost to) {
    to.database().promote(() -> {});
  }

  /** The operator pauses or resumes automatic failover. Returns false if the scheme cannot. */
  default boolean pause(boolean paused) {
    return false;
  }
}
