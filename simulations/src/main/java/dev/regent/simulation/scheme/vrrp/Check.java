package dev.regent.simulation.scheme.vrrp;

/** The script of a {@code vrrp_script}. */
@FunctionalInterface
public interface Check {
  /** The result of one run of the script. */
  enum Result {
    /** The script exits with status 0. */
    SUCCESS,
    /** The script exits with another status. */
    FAILURE,
    /** The script runs until keepalived kills it. */
    HANGS
  }

  Result run();
}
