package dev.regent.agent.guard;

/** What the guard has to know of a server; everything else is its engine's. */
public enum ServerKind {
  POSTGRESQL("standby.signal", "promote", 16),

  /** Source: readRecoveryCommandFile and CheckPromoteSignal of xlog.cpp, and pg_control.h. */
  OPENGAUSS("recovery.conf", "failover", 20);

  private final String recoveryFile;
  private final String promoteFile;
  private final int stateOffset;

  ServerKind(String recoveryFile, String promoteFile, int stateOffset) {
    this.recoveryFile = recoveryFile;
    this.promoteFile = promoteFile;
    this.stateOffset = stateOffset;
  }

  /** Keeps every start in recovery (H1). */
  public String recoveryFile() {
    return recoveryFile;
  }

  /** With SIGUSR1 it ends recovery. */
  public String promoteFile() {
    return promoteFile;
  }

  /** Of the state in {@code global/pg_control}, in bytes. */
  public int stateOffset() {
    return stateOffset;
  }
}
