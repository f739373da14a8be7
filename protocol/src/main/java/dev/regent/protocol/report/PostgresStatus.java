package dev.regent.protocol.report;

/** The state of a PostgreSQL server, as the agent on its node sees it. */
public enum PostgresStatus {
  /** The data directory is missing or empty. */
  ABSENT,
  /** The data directory exists, and it certainly has no running process (V4). */
  STOPPED,
  /** The postmaster is gone, but other processes of the server are left and may still commit. */
  DYING,
  /** The postmaster does not answer yet, because it is starting or is not yet consistent. */
  STARTING,
  /** The server is in recovery and answers. */
  STANDBY,
  /** The server is out of recovery and answers, so it would commit a transaction. */
  PRIMARY,
  /**
   * The server is out of recovery and answers, but no commit finishes because its WAL does not
   * reach the disk (R5).
   */
  STALLED,
  /** The postmaster has stopped answering. It is hung, frozen or unreachable. */
  UNRESPONSIVE;

  /** Returns whether the server certainly cannot write: it has no process, or is a standby (V4). */
  public boolean isHarmless() {
    return this == ABSENT || this == STOPPED || this == STANDBY;
  }

  public boolean answers() {
    return this == STANDBY || isOutOfRecovery();
  }

  /** Returns whether the server commits transactions, or will do so when its disk responds. */
  public boolean isOutOfRecovery() {
    return this == PRIMARY || this == STALLED;
  }
}
