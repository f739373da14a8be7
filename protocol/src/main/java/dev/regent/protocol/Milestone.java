package dev.regent.protocol;

/**
 * A step on the way from a fault or a command to a writable primary.
 *
 * <p>The node that performs a step reports it as soon as it is done, so the time between two
 * milestones is the duration of a step. No decision depends on milestones.
 */
public enum Milestone {
  /** The leader considers the primary lost, and proposes to revoke it. */
  SUSPECTED,
  /** {@code SwitchoverStarted} is committed. */
  SWITCHOVER_STARTED,
  /** The old primary has finished its orderly shutdown. */
  STOPPED,
  /** {@code RestartPlanned} is committed. */
  RESTART_PLANNED,
  /** {@code PrimaryRevoked} is committed. */
  REVOKED,
  /**
   * No majority grants the lease under the old fencing token any longer, and the leader asks the
   * candidates to report.
   */
  SLOTS_FREE,
  /** {@code PrimaryGranted} is committed. */
  GRANTED,
  /** The new holder has its lease, and its guard is armed. */
  LEASED,
  /** PostgreSQL has left recovery. */
  LEFT_RECOVERY,
  /** {@code Promoted} is committed. */
  PROMOTED,
  /** PostgreSQL admits clients. */
  OPENED,
  /** The guard has added the VIP. */
  VIP_UP
}
