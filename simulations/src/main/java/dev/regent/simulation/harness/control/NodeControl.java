package dev.regent.simulation.harness.control;

import java.util.Optional;

/** Controls the processes of one node from outside. */
public interface NodeControl {
  /** Returns the daemon's PID, or empty if it is not running. */
  Optional<Long> daemon();

  /** Returns the guard's PID, or empty if it is not running or the node is a witness. */
  Optional<Long> guard();

  /** Returns whether the daemon answers requests, which means that it has finished starting. */
  boolean isAnswering();

  /** Prevents further restarts of the daemon. */
  void hold();

  /** Starts the daemon, and restarts it whenever it exits. */
  void release();
}
