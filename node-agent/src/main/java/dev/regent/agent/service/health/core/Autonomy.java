package dev.regent.agent.service.health.core;

/**
 * Whether Regent may take protective actions on its own to avert an outage, such as stopping writes
 * on a nearly full disk or switching over from a faulty machine.
 */
public enum Autonomy {
  ON,

  /**
   * The cluster is paused, or Regent has not yet read the setting that turns protective actions on
   * or off. No new protective action begins, but those in effect continue.
   */
  SUSPENDED,

  /**
   * The operator has turned protective actions off. If Regent had stopped writes, it allows them
   * again.
   */
  OFF
}
