package dev.regent.agent.service.health.core;

/** Whether Regent may act on its own to avert an outage. */
public enum Autonomy {
  ON,

  /**
   * The cluster is paused, or the setting is not known yet. No new protective action begins, but
   * those in effect continue.
   */
  SUSPENDED,

  /** The operator has turned protective actions off, which also allows writes again. */
  OFF
}
