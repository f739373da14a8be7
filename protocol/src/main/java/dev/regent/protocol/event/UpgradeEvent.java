package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.text.Limit;
import dev.regent.protocol.upgrade.UpgradePlan;

/** The events of an upgrade of PostgreSQL, in place (U1 to U5) or online (U6 to U9). */
@JsonSubTypes({
  @JsonSubTypes.Type(value = UpgradeEvent.Started.class, name = "upgrade-started"),
  @JsonSubTypes.Type(value = UpgradeEvent.Sealed.class, name = "upgrade-sealed"),
  @JsonSubTypes.Type(value = UpgradeEvent.Converted.class, name = "upgrade-converted"),
  @JsonSubTypes.Type(value = UpgradeEvent.Committed.class, name = "upgrade-committed"),
  @JsonSubTypes.Type(value = UpgradeEvent.Aborted.class, name = "upgrade-aborted"),
  @JsonSubTypes.Type(value = UpgradeEvent.Finished.class, name = "upgrade-finished"),
  @JsonSubTypes.Type(value = UpgradeEvent.StartedOnline.class, name = "upgrade-started-online"),
  @JsonSubTypes.Type(value = UpgradeEvent.Synchronized.class, name = "upgrade-synchronized"),
  @JsonSubTypes.Type(value = UpgradeEvent.SwitchStarted.class, name = "upgrade-switch-started"),
  @JsonSubTypes.Type(value = UpgradeEvent.SwitchCanceled.class, name = "upgrade-switch-canceled"),
  @JsonSubTypes.Type(
      value = UpgradeEvent.ReplicationEnded.class,
      name = "upgrade-replication-ended")
})
public sealed interface UpgradeEvent extends LedgerEvent.OfUpgrade {
  /** Authorizes the stop of the primary for an upgrade in place (U1). */
  record Started(UpgradePlan plan, String by) implements UpgradeEvent {}

  /**
   * The primary has stopped and is revoked, and every data node has all the WAL that it wrote with
   * the old version (U2).
   */
  record Sealed(WalPosition end) implements UpgradeEvent {}

  /**
   * The node that was the primary has converted the catalogs with pg_upgrade, and the other nodes
   * can fetch them.
   */
  record Converted() implements UpgradeEvent {}

  /**
   * The change of version is committed, because every data node has all the data in the version
   * that is to serve from now on (U4, U8).
   */
  record Committed() implements UpgradeEvent {}

  /**
   * An upgrade in place is given up, and the old version stays (U3). The event is also used when an
   * operator undoes a committed change of version because the nodes failed to carry it out (U4). If
   * {@code stillServing} is true, the primary never stopped.
   */
  record Aborted(@Limit(bytes = Limit.MESSAGE_BYTES) String why, boolean stillServing)
      implements UpgradeEvent {}

  /**
   * The primary has completed the last steps of the upgrade, such as updating statistics and
   * extensions.
   */
  record Finished(@Limit(bytes = Limit.MESSAGE_BYTES) String report) implements UpgradeEvent {}

  /**
   * An online upgrade has started. Each data node is to build a copy, which is a second PostgreSQL
   * server with the new version, while the old version serves (U6).
   */
  record StartedOnline(UpgradePlan plan, String by) implements UpgradeEvent {}

  /** The copies on all data nodes receive the primary's changes. */
  record Synchronized() implements UpgradeEvent {}

  /** Authorizes the stop of the primary, so that the copies can take over (U8). */
  record SwitchStarted(String by) implements UpgradeEvent {}

  /**
   * The switch of an online upgrade was canceled, so the current version keeps serving. If {@code
   * stillServing} is true, the primary never stopped.
   */
  record SwitchCanceled(@Limit(bytes = Limit.MESSAGE_BYTES) String why, boolean stillServing)
      implements UpgradeEvent {}

  /**
   * Replication between the two versions has ended, because of a failure or an operator's command.
   * The version that serves now is therefore final (U9).
   */
  record ReplicationEnded(@Limit(bytes = Limit.MESSAGE_BYTES) String why, boolean failed)
      implements UpgradeEvent {}
}
