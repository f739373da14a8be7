package dev.regent.agent.cli;

/** The exit codes of commands. */
public final class ExitCodes {
  public static final int OK = 0;

  /** The command was refused, failed, or did not finish in time. */
  public static final int FAILED = 1;

  /** The command line is invalid, and nothing was done. */
  public static final int USAGE = 2;

  /**
   * No node answered, or there was no majority. The request may or may not have been carried out.
   */
  public static final int NO_ANSWER = 3;

  private ExitCodes() {}
}
