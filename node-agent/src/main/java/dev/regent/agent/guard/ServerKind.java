package dev.regent.agent.guard;

/**
 * The differences between PostgreSQL and openGauss that matter to the guard. The daemon handles all
 * other differences.
 */
public enum ServerKind {
  POSTGRESQL("standby.signal", "promote", 16),

  /**
   * The values come from openGauss's readRecoveryCommandFile and CheckPromoteSignal in xlog.cpp,
   * and from its pg_control.h.
   */
  OPENGAUSS("recovery.conf", "failover", 20);

  private final String recoveryFile;
  private final String promoteFile;
  private final int stateOffset;

  ServerKind(String recoveryFile, String promoteFile, int stateOffset) {
    this.recoveryFile = recoveryFile;
    this.promoteFile = promoteFile;
    this.stateOffset = stateOffset;
  }

  /** Returns the name of the file that makes the server start in recovery (H1). */
  public String recoveryFile() {
    return recoveryFile;
  }

  /** Returns the name of the file that, together with SIGUSR1, ends recovery. */
  public String promoteFile() {
    return promoteFile;
  }

  /** Returns the byte offset of the state field in {@code global/pg_control}. */
  public int stateOffset() {
    return stateOffset;
  }
}
