package dev.regent.protocol;

import java.util.Optional;

/**
 * A one-time operation on the PostgreSQL server of a data node.
 *
 * @param ordered the revision of the entry that ordered the task, which the node reports when it is
 *     done
 * @param source the node to copy from; if empty, the primary
 */
public record NodeTask(Kind kind, Revision ordered, Optional<NodeId> source) {
  /** Returns whether a restore has ordered the task, and not an operator. */
  public boolean isOfRestore() {
    return kind == Kind.ARCHIVE_LAST_WAL || kind == Kind.USE_RESTORE || kind == Kind.UNDO_RESTORE;
  }

  /** The kinds of task. */
  public enum Kind {
    /** Restart the server. A standby restarts only when no commit depends on it. */
    RESTART,
    /** Reinitialize the server. The existing data directory is kept aside (D1). */
    COPY,
    /** Reinitialize the server. The existing data directory is deleted first (D1). */
    COPY_IN_PLACE,
    /** Reload the server's configuration files. */
    RELOAD,
    /**
     * Archive the last WAL of the revoked primary, whose WAL history a point-in-time restore is
     * about to replace (B3).
     */
    ARCHIVE_LAST_WAL,
    /**
     * Set the data directory aside, and put the directory that was restored from a backup in its
     * place (B3).
     */
    USE_RESTORE,
    /** Put the data directory back that was set aside for a restored copy (B4). */
    UNDO_RESTORE;

    /** Returns whether the task reinitializes a standby. */
    public boolean isCopy() {
      return this == COPY || this == COPY_IN_PLACE;
    }

    /** Returns the lowest {@link Format} in which an operator's task can be read (M17). */
    public int format() {
      return this == COPY_IN_PLACE ? Format.COPY_IN_PLACE : Format.SETTINGS;
    }
  }
}
