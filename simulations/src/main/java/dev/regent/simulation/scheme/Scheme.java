package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cell.SchemeHost;

/** The software of another deployment, modeled as far as the scenarios need it. */
interface Scheme {
  /** Sets everything going as it was at rest. */
  void begin();

  /** Whether this node leads the others. */
  boolean leads(SchemeHost host);

  /** The daemon that controls availability on this node ends, or as the settings say is stopped. */
  void daemonEnds(SchemeHost host);

  void daemonStarts(SchemeHost host);

  void daemonFreezes(SchemeHost host);

  void daemonWakes(SchemeHost host);

  /** The operator starts the server as it is on disk. */
  default void serverStartedByHand(SchemeHost host) {
    host.database().start();
  }

  /** The operator hands the primary over to this node. */
  void switchover(SchemeHost to);

  /** The operator promotes this node, whatever the others do. */
  default void failover(SchemeHost to) {
    to.database().promote(() -> {});
  }

  /** The operator stops automatic failover, or lets it go on; false when the scheme cannot. */
  default boolean pause(boolean paused) {
    return false;
  }
}
