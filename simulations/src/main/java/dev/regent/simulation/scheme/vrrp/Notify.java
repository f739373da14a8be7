package dev.regent.simulation.scheme.vrrp;

/** The notify scripts of a {@code vrrp_instance}. */
public interface Notify {
  /** Stands in for an instance without notify scripts. */
  Notify NOBODY = new Notify() {};

  /** Runs {@code notify_master}. */
  default void master() {}

  /** Runs {@code notify_fault}. */
  default void fault() {}

  /**
   * Called when keepalived has started, so that a model can begin the health checks that keepalived
   * runs besides the {@code vrrp_script}. This does not correspond to a notify script.
   */
  default void started() {}
}
