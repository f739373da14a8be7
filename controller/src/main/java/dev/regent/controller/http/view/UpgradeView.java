package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;

/**
 * The latest upgrade of PostgreSQL in the status of a database, and its events in the history.
 *
 * @param operation the revision at which the upgrade started
 * @param stage stopping, converting, linking, switching, finishing, completed or aborted
 */
public record UpgradeView(
    String operation, int from, int to, String stage, boolean running, String text) {
  static UpgradeView of(Upgrade upgrade) {
    UpgradePlan plan = upgrade.plan();
    return new UpgradeView(
        upgrade.id().toString(),
        plan.from(),
        plan.to(),
        Words.of(upgrade.stage()),
        upgrade.isRunning(),
        text(upgrade));
  }

  private static String text(Upgrade upgrade) {
    int to = upgrade.plan().to();
    return switch (upgrade.stage()) {
      case STOPPING ->
          "%s is stopping for the upgrade to PostgreSQL %d".formatted(upgrade.source(), to);
      case CONVERTING ->
          "%s is running pg_upgrade for PostgreSQL %d".formatted(upgrade.source(), to);
      case LINKING -> "the data nodes are linking their files for PostgreSQL " + to;
      case SWITCHING -> "the data nodes are starting PostgreSQL " + to;
      case FINISHING ->
          "PostgreSQL %d is serving, and is updating statistics and extensions".formatted(to);
      case COMPLETED -> "the upgrade to PostgreSQL %d is complete".formatted(to);
      case ABORTED -> "the upgrade to PostgreSQL %d was aborted; see regent history".formatted(to);
    };
  }

  /** Describes an event for the history. */
  public static EventText of(LedgerEvent.OfUpgrade event) {
    return switch (event) {
      case LedgerEvent.UpgradeStarted(var plan, String by) ->
          EventText.general(
              "upgrade-started",
              "asked by " + by,
              "the primary stops for the upgrade from PostgreSQL %d to %d"
                  .formatted(plan.from(), plan.to()));
      case LedgerEvent.UpgradeSealed(var end) ->
          EventText.general(
              "upgrade-sealed",
              "every data node has all WAL up to " + end,
              "pg_upgrade runs on a copy of the catalogs");
      case LedgerEvent.UpgradeConverted() ->
          EventText.general(
              "upgrade-converted",
              "pg_upgrade succeeded",
              "each data node builds a new data directory");
      case LedgerEvent.UpgradeCommitted() ->
          EventText.general(
              "upgrade-committed",
              "every data node has a complete new data directory",
              "the old version will not be promoted again");
      case LedgerEvent.UpgradeAborted(String why, boolean _) ->
          EventText.general("upgrade-aborted", why, "the cluster stays on the old version");
      case LedgerEvent.UpgradeFinished(String report) ->
          EventText.general("upgrade-finished", "the new primary has done the last steps", report);
    };
  }
}
