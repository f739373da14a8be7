package dev.regent.protocol.command;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.Revision;
import dev.regent.protocol.text.Limit;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.Optional;

/** Starts, ends or reports on an upgrade of PostgreSQL's major version. */
@JsonSubTypes({
  @JsonSubTypes.Type(value = MajorUpgradeCommand.StartUpgrade.class, name = "start-upgrade"),
  @JsonSubTypes.Type(value = MajorUpgradeCommand.AbortUpgrade.class, name = "abort-upgrade"),
  @JsonSubTypes.Type(value = MajorUpgradeCommand.FinishUpgrade.class, name = "finish-upgrade"),
  @JsonSubTypes.Type(
      value = MajorUpgradeCommand.StartOnlineUpgrade.class,
      name = "start-online-upgrade"),
  @JsonSubTypes.Type(value = MajorUpgradeCommand.SwitchUpgrade.class, name = "switch-upgrade"),
  @JsonSubTypes.Type(value = MajorUpgradeCommand.KeepUpgrade.class, name = "keep-upgrade"),
  @JsonSubTypes.Type(value = MajorUpgradeCommand.ReportUpgrade.class, name = "report-upgrade")
})
public sealed interface MajorUpgradeCommand extends Command.OfUpgrade {
  /** Starts an upgrade for which every data node has been prepared. */
  record StartUpgrade(UpgradePlan plan, String by) implements MajorUpgradeCommand {}

  /**
   * Ends an upgrade and keeps the old version. It is refused once a server of the new version may
   * have changed the data, because the upgrade can then no longer be undone (U4).
   */
  record AbortUpgrade(String by) implements MajorUpgradeCommand {}

  /** The new primary reports that it has updated statistics and extensions. */
  record FinishUpgrade(
      Revision upgrade, @Limit(bytes = Limit.MESSAGE_BYTES) String report, String by)
      implements MajorUpgradeCommand {}

  /** A command that applies only to an online upgrade. */
  sealed interface OfOnlineUpgrade extends MajorUpgradeCommand {}

  /** Starts an online upgrade for which every data node has been prepared. */
  record StartOnlineUpgrade(UpgradePlan plan, String by) implements OfOnlineUpgrade {}

  /**
   * Moves the clients of an online upgrade to the copies, which must have the major version {@code
   * to}. A copy is the second PostgreSQL server on a data node, which runs the version that clients
   * are not using. The same command therefore also switches back to the old version.
   */
  record SwitchUpgrade(int to, String by) implements OfOnlineUpgrade {}

  /** Ends an online upgrade on the new version. Switching back is then no longer possible. */
  record KeepUpgrade(String by) implements OfOnlineUpgrade {}

  /**
   * A data node reports that the copies are synchronized, or why their replication has failed
   * permanently.
   *
   * @param since the revision that began the upgrade stage to which the report refers
   */
  record ReportUpgrade(
      Revision since, @Limit(bytes = Limit.MESSAGE_BYTES) Optional<String> failure, String by)
      implements OfOnlineUpgrade {}
}
