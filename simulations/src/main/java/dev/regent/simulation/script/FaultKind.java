package dev.regent.simulation.script;

/** The kinds of random faults. Each seed uses a subset of them. */
public enum FaultKind {
  /** A node is cut off from all others. */
  ISOLATE,
  /** Two nodes cannot reach each other. */
  CUT_PAIR,
  /** One direction between two nodes is cut. */
  CUT_ONE_WAY,
  /** Messages are lost, duplicated and reordered. */
  BAD_LINKS,
  /** Messages arrive up to ten seconds late. */
  LATE_MESSAGES,
  /** Round trips take as long as some timeouts. */
  SLOW_LINKS,
  /** A machine freezes. */
  FREEZE_NODE,
  /** Only the daemon freezes. */
  FREEZE_DAEMON,
  /** PostgreSQL hangs. */
  FREEZE_POSTGRES,
  /** The postmaster hangs, while open sessions keep committing. */
  HANG_POSTMASTER,
  /** Only replication is blocked between two nodes. */
  CUT_REPLICATION,
  /** A machine loses power, and comes back. */
  POWER,
  /** The daemon is killed and started again. */
  KILL_DAEMON,
  /** The guard is killed, and with it the daemon and PostgreSQL. */
  KILL_GUARD,
  /** The postmaster is killed; a backend may outlive it. */
  KILL_POSTMASTER,
  /** A wall clock is set forward or back. */
  WALL_CLOCK,
  /** Akka Cluster wrongly reports daemons as unreachable or downed. */
  WRONG_HINTS,
  /** An operator orders a switchover. */
  SWITCHOVER,
  /** An operator orders a failover. */
  FAILOVER,
  /** An operator pauses the cluster, and resumes it later. */
  PAUSE,
  /** One voter loses its journal, or an older copy is restored, once in a run. */
  LOSE_JOURNAL,
  /** A client runs a bulk load, so that the received WAL nearly always ends inside a record. */
  LOAD,
  /** A standby's replay is paused. */
  PAUSE_REPLAY,
  /** A server's replay is slow, or hangs. */
  SLOW_REPLAY,
  /** An operator orders another mode. */
  SET_MODE,
  /** An operator adds or removes a node, or gives or takes a vote. */
  MEMBERS,
  /** An operator sets another profile. */
  SET_PROFILE,
  /** An operator starts, accepts or discards a restore. */
  RESTORE,
  /** An operator starts or aborts an upgrade of PostgreSQL. */
  UPGRADE,
  /** An operator starts an online upgrade, switches between its versions, or ends it. */
  ONLINE_UPGRADE,
  /** The witness is told to keep WAL, and sometimes loses its store. */
  WITNESS_WAL,
  /**
   * Base backups, rewinds, crash recoveries and similar steps take long, and the primary removes
   * old WAL.
   */
  LONG_STEPS,
  /** A zone loses its power, or is cut off in one direction or in both. */
  ZONE,
  /** An operator gives a node another zone or none, and corrects that later. */
  SET_ZONE,
  /** An operator drains a node, and ends that later. */
  DRAIN,
  /** A data volume or a state directory goes back to a snapshot. */
  ROLLBACK,
  /** The WAL archive hangs, or gets a timeline from a restored copy. */
  ARCHIVE,
  /** An operator promotes a server by hand, with or without Regent on its machine. */
  PROMOTE_BY_HAND,
  /** An operator stops the whole cluster as {@code regent stop} does, and starts it later. */
  STOP
}
