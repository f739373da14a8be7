package dev.regent.simulation.harness.faults;

/** A fault or a repair that is applied to one host. */
public enum HostOperation {
  /** Kills all processes at once, takes the link down and removes the VIP. */
  POWER_OFF,
  POWER_ON,
  /** Stops all processes, and lets no packet leave the host. */
  FREEZE,
  WAKE,
  /** Takes the link down. The host can detect the loss of carrier. */
  PULL_CABLE,
  PLUG_CABLE,
  /** Kills the daemon, which is not restarted. */
  KILL_DAEMON,
  START_DAEMON,
  FREEZE_DAEMON,
  WAKE_DAEMON,
  KILL_GUARD,
  KILL_POSTMASTER,
  /** Performs a fast shutdown, as an administrator would. */
  STOP_POSTGRES,
  HANG_POSTGRES,
  WAKE_POSTGRES,
  /** Freezes only the postmaster, so that open sessions continue. */
  HANG_POSTMASTER,
  WAKE_POSTMASTER,
  /** Kills one backend, after which PostgreSQL restarts all the other processes. */
  KILL_BACKEND,
  KILL_RECEIVER,
  /** Powers the host off and deletes its daemon's journal. */
  LOSE_JOURNAL,
  /** Kills PostgreSQL and empties its data directory. */
  LOSE_DATA,
  /** Sends SIGTERM to the daemon, which is not restarted. */
  STOP_DAEMON,
  START_POSTGRES,
  PROMOTE,
  HOLD_REPLAY,
  GO_ON_WITH_REPLAY,
  /** Starts a client that repeatedly loads 100 MB. */
  LOAD,
  END_LOAD,
  TAKE_CONNECTIONS,
  FREE_CONNECTIONS,
  CANCEL_COMMITS,
  DROP_OLD_WAL,
  /** Fills the node's only disk, which must be a small one. */
  FILL_DISK,
  /** Blocks all writes to the node's only disk, which must be backed by a file. */
  STALL_DISK,
  MEND_DISK,
  FOREIGN_DATA,
  /** Stops the daemon, empties the data directory and starts the daemon again. */
  REJOIN
}
