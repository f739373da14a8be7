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
  /** The ledger event {@code SwitchoverStarted}, which allows the primary to stop, is committed. */
  SWITCHOVER_STARTED,
  /** The old primary has finished its orderly shutdown. */
  STOPPED,
  /**
   * The ledger event {@code RestartPlanned} is committed, which precedes a restart of the primary
   * on the same node.
   */
  RESTART_PLANNED,
  /** The ledger event {@code PrimaryRevoked}, which withdraws the primary role, is committed. */
  REVOKED,
  /**
   * The old primary can no longer hold a lease at a majority of the voters, and the leader asks the
   * candidates for promotion to report their WAL positions.
   */
  SLOTS_FREE,
  /** The ledger event {@code PrimaryGranted}, which names the next primary, is committed. */
  GRANTED,
  /** The new holder has its lease, and its guard is armed. */
  LEASED,
  /** PostgreSQL has left recovery. */
  LEFT_RECOVERY,
  /** The ledger event {@code Promoted}, which records the completed promotion, is committed. */
  PROMOTED,
  /** PostgreSQL admits clients. */
  OPENED,
  /** The guard has added the VIP. */
  VIP_UP
}
