package dev.regent.protocol;

import java.util.Optional;

/**
 * Something to be done once to the PostgreSQL of a data node.
 *
 * @param ordered the entry that ordered it, by which its node says that it is done
 * @param source whom to copy from; without one the primary
 */
public record NodeTask(Kind kind, Revision ordered, Optional<NodeId> source) {
  /** Returns whether a restore has ordered the task, and not an operator. */
  public boolean isOfRestore() {
    return kind == Kind.ARCHIVE_LAST_WAL || kind == Kind.USE_RESTORE || kind == Kind.UNDO_RESTORE;
  }

  /** What is to be done. */
  public enum Kind {
    /** Stop and start it; a standby only once nobody counts on it. */
    RESTART,
    /** Copy it anew; what is there is kept aside (D1). */
    COPY,
    /** Have it read its configuration files. */
    RELOAD,
    /** As the revoked primary of a history that a restore replaces, archive the last WAL (B3). */
    ARCHIVE_LAST_WAL,
    /** Set the data directory aside, and put the restored copy in its place (B3). */
    USE_RESTORE,
    /** Put the data directory back that was set aside for a restored copy (B4). */
    UNDO_RESTORE
  }
}
