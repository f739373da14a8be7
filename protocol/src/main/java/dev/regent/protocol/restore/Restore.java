package dev.regent.protocol.restore;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.text.Limit;
import java.time.Instant;
import java.util.Optional;

/**
 * A point-in-time restore that is under way, or that has failed. It builds a second data directory,
 * the copy, from a backup.
 *
 * @param id the revision of the entry that ordered the restore. Changing the target gives the
 *     restore a new ID.
 * @param node the data node that has the copy
 * @param timeline the timeline whose history the copy replays
 * @param since the revision at which the stage began
 * @param tablespaces the directories that the operator has chosen for the copy's tablespaces
 */
public record Restore(
    Revision id,
    NodeId node,
    RestoreTarget target,
    TimelineId timeline,
    Stage stage,
    Revision since,
    Optional<TablespaceMap> tablespaces) {

  /** How far a restore has come. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "stage")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Restoring.class, name = "restoring"),
    @JsonSubTypes.Type(value = Ready.class, name = "ready"),
    @JsonSubTypes.Type(value = Accepted.class, name = "accepted"),
    @JsonSubTypes.Type(value = Switching.class, name = "switching"),
    @JsonSubTypes.Type(value = Abandoned.class, name = "abandoned"),
    @JsonSubTypes.Type(value = Failed.class, name = "failed")
  })
  public sealed interface Stage {}

  /** The node restores a backup beside its data directory and replays WAL. */
  public record Restoring() implements Stage {}

  /** The copy has paused at the target, and serves read-only queries on this port. */
  public record Ready(RestorePoint point, int port) implements Stage {}

  /**
   * An operator has accepted the copy as the replacement of the live database. The node ends the
   * copy's recovery on the new timeline {@code reserved}, which the ledger has set aside for it.
   * The primary still serves (B2).
   */
  public record Accepted(RestorePoint point, TimelineId reserved, String by) implements Stage {}

  /**
   * The primary is revoked, and the copy takes the place of the node's data directory (B3).
   *
   * @param until the time at which the copy was ready for promotion. It is recorded as the time at
   *     which the database's old history ended.
   */
  public record Switching(RestorePoint point, Instant until) implements Stage {}

  /**
   * The switch to the copy was abandoned. The node cannot be promoted until it has put its original
   * data directory back (B4).
   */
  public record Abandoned(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements Stage {}

  /** The restore has ended without changing the database. */
  public record Failed(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements Stage {}

  /** Returns this restore in a stage that begins at {@code revision}. */
  public Restore in(Stage next, Revision revision) {
    return new Restore(id, node, target, timeline, next, revision, tablespaces);
  }

  /** Returns whether the node might have replaced its data directory with the copy. */
  public boolean mayBeInPlace() {
    return stage instanceof Switching || stage instanceof Abandoned;
  }
}
