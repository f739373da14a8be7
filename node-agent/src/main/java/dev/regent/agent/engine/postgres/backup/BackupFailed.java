package dev.regent.agent.engine.postgres.backup;

/**
 * Thrown when an operation on the backup repository fails. The message says why, and contains no
 * secret.
 */
public final class BackupFailed extends Exception {
  private static final long serialVersionUID = 1L;

  public BackupFailed(String message) {
    super(message);
  }

  public BackupFailed(String message, Throwable cause) {
    super(message, cause);
  }

  /** The message, which is never null. */
  public String reason() {
    return String.valueOf(getMessage());
  }

  /** Fails with a message unless a condition holds. */
  public static void require(boolean holds, String otherwise) throws BackupFailed {
    if (!holds) {
      throw new BackupFailed(otherwise);
    }
  }

  /**
   * Returns this failure reworded to refer to the second backup repository, which pgBackRest calls
   * {@code repo2}.
   */
  public BackupFailed inSecondRepository() {
    return new BackupFailed("the second repository: " + reason().replace("repo1", "repo2"), this);
  }
}
