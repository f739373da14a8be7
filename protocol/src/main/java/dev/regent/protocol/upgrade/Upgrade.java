package dev.regent.protocol.upgrade;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;

/**
 * The latest upgrade of PostgreSQL, whether it is under way or has ended (U1 to U5).
 *
 * @param id the revision at which the upgrade started
 * @param previous the system identifier of the old version
 * @param source the old version's last primary, which runs pg_upgrade
 * @param since the revision at which the stage began
 */
public record Upgrade(
    Revision id, UpgradePlan plan, SystemId previous, NodeId source, Stage stage, Revision since) {
  /** How far an upgrade has come. */
  public enum Stage {
    /** The primary shuts down, and the standbys receive its last WAL. */
    STOPPING,
    /** The source runs pg_upgrade on a copy of the catalogs. */
    CONVERTING,
    /** Each node builds a new data directory beside its old one. */
    LINKING,
    /** The point of no return has passed, and a node with the new version is to be promoted. */
    SWITCHING,
    /** The new version serves, and its primary updates statistics and extensions. */
    FINISHING,
    /** The upgrade is complete. */
    COMPLETED,
    /** The upgrade has ended on the old version. */
    ABORTED
  }

  /** Returns this upgrade in a stage that begins at {@code revision}. */
  public Upgrade in(Stage next, Revision revision) {
    return new Upgrade(id, plan, previous, source, next, revision);
  }

  /** Returns whether the upgrade has not ended yet. */
  public boolean isRunning() {
    return stage != Stage.COMPLETED && stage != Stage.ABORTED;
  }

  /** Returns whether the point of no return has passed (U4). */
  public boolean isCommitted() {
    return stage == Stage.SWITCHING || stage == Stage.FINISHING || stage == Stage.COMPLETED;
  }

  /** Returns whether a directory with this system identifier must never be promoted (U4). */
  public boolean hasReplaced(SystemId directory) {
    return isCommitted() && previous.equals(directory);
  }

  /** Returns whether the upgrade is under way and can still end on the old version (U3). */
  public boolean isReversible() {
    return isRunning() && !isCommitted();
  }
}
