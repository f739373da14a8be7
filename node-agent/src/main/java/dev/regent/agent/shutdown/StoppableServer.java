package dev.regent.agent.shutdown;

/** The PostgreSQL server of one database on this node, as a shutdown sees it. */
public interface StoppableServer {
  /**
   * Whether the database cluster is paused on this node. If so, an exiting daemon leaves the server
   * running.
   */
  boolean isPaused();

  /** Whether this is a primary whose guard would keep the lease while the daemon restarts (G4). */
  boolean outlastsDaemon();

  /** Sets whether this node's reports say that it is stopping. */
  void announceStop(boolean stopping);

  /**
   * Keeps the agent from starting or changing the server. It still reports and renews its lease.
   */
  void suspendJobs() throws InterruptedException;

  /** Runs a checkpoint and a fast shutdown, and returns whether the server has stopped. */
  boolean stop();
}
