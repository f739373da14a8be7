package dev.regent.controller.http.backup;

import java.util.Optional;

/**
 * Asks one data node to check a new backup repository. The node also keeps the repository's
 * secrets, so that it has them when the repository is recorded in the ledger afterward.
 *
 * @param options pgBackRest's options, which include keys and the passphrase
 */
public record RepositoryCheck(Step step, String id, String place, String stanza, String options) {
  /** The steps, in their order. */
  public enum Step {
    /**
     * The primary checks the repository, and leaves a marker in it, which is an empty pgBackRest
     * stanza.
     */
    FIRST,
    /**
     * Every other data node checks the repository. It must see the marker, which proves that it
     * uses the same storage as the primary.
     */
    OTHER,
    /** The primary removes the marker, and creates the stanza for the backups. */
    CREATE,
    /** After a failure, every node removes the marker and forgets the secrets. */
    CANCEL
  }

  /** The answer of a node. */
  public sealed interface Outcome {}

  /**
   * The step succeeded.
   *
   * @param backups how many backups the stanza already has
   * @param archiveMode the value of {@code archive_mode} on this node
   * @param archiveTimeoutSeconds the value of {@code archive_timeout} on this node
   * @param passphrases the lines that the first step has added to the options, and that the later
   *     steps need too
   */
  public record Passed(
      int backups,
      Optional<String> oldestBackup,
      String archiveMode,
      long archiveTimeoutSeconds,
      String passphrases)
      implements Outcome {
    public Passed with(String added) {
      return new Passed(backups, oldestBackup, archiveMode, archiveTimeoutSeconds, added);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
      return "Passed[%d backups]".formatted(backups);
    }
  }

  /** The repository cannot be used. */
  public record Failed(String message) implements Outcome {}

  @Override
  public String toString() {
    return "RepositoryCheck[%s, %s]".formatted(step, id);
  }
}
