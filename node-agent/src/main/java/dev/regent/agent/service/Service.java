package dev.regent.agent.service;

import dev.regent.protocol.report.NodeReport;

/**
 * A background component of the daemon. It runs outside the actors, on threads that {@link
 * Services} owns.
 */
public interface Service {
  /**
   * Starts the work. It should return quickly. Some services start before the agent, and the lease
   * of a primary that is already running may be waiting for the agent to renew it.
   */
  void start(Tasks tasks);

  /**
   * Receives each report of the local agent just before it is sent. It runs on the agent's thread,
   * possibly while {@link #start} is still running, and must not block.
   */
  default void report(NodeReport report) {}

  /** Releases what the service holds besides its tasks, which have already been interrupted. */
  default void close() {}
}
