package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreProgress;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.TablespaceMap;
import dev.regent.protocol.text.Limit;
import java.util.Optional;

/**
 * Records a stage of a point-in-time restore. The restore builds a second data directory, the copy,
 * from a backup.
 */
@JsonSubTypes({
  @JsonSubTypes.Type(value = RestoreEvent.RestoreOrdered.class, name = "restore-ordered"),
  @JsonSubTypes.Type(value = RestoreEvent.RestoreReady.class, name = "restore-ready"),
  @JsonSubTypes.Type(value = RestoreEvent.RestoreAccepted.class, name = "restore-accepted"),
  @JsonSubTypes.Type(
      value = RestoreEvent.RestoreSwitchStarted.class,
      name = "restore-switch-started"),
  @JsonSubTypes.Type(value = RestoreEvent.RestoreAbandoned.class, name = "restore-abandoned"),
  @JsonSubTypes.Type(value = RestoreEvent.RestoreFailed.class, name = "restore-failed"),
  @JsonSubTypes.Type(value = RestoreEvent.RestoreDiscarded.class, name = "restore-discarded")
})
public sealed interface RestoreEvent extends LedgerEvent.OfRestore {
  /**
   * An administrator ordered a copy beside this node's data directory, or changed the recovery
   * target of an existing copy.
   */
  record RestoreOrdered(
      NodeId node,
      RestoreTarget target,
      TimelineId timeline,
      String by,
      Optional<TablespaceMap> tablespaces)
      implements RestoreEvent {}

  /** The copy's recovery has paused at the recovery target, and the copy can be inspected. */
  record RestoreReady(RestoreProgress.Paused paused) implements RestoreEvent {}

  /**
   * A named administrator accepted the loss of all writes after the restore point. The event also
   * reserves a timeline for the copy (B2).
   */
  record RestoreAccepted(RestorePoint point, TimelineId timeline, String by)
      implements RestoreEvent {}

  /** Revokes the primary, and makes the copy the only candidate for promotion (B3). */
  record RestoreSwitchStarted(RestoreProgress.Prepared prepared) implements RestoreEvent {}

  /**
   * The copy will not be promoted, so the nodes with the original data are candidates again (B4).
   */
  record RestoreAbandoned(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements RestoreEvent {}

  /** The restore has failed, and every node has its original data directory in place. */
  record RestoreFailed(@Limit(bytes = Limit.MESSAGE_BYTES) String why) implements RestoreEvent {}

  /** An administrator ended the restore. */
  record RestoreDiscarded(String by) implements RestoreEvent {}
}
