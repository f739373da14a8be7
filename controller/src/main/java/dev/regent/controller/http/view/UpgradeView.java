package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.upgrade.OnlineProgress;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.util.Optional;

/**
 * The latest upgrade of PostgreSQL in the status of a database.
 *
 * @param operation the revision at which the upgrade started
 * @param stage the {@link Upgrade.Stage} in lowercase, such as {@code converting} or {@code
 *     completed}
 * @param serving the major version that serves, or is about to: {@code to} once the ledger has
 *     committed the switch to the new version, and {@code from} before that or after a switch back
 * @param failure why an online upgrade has ended without an operator's command
 */
public record UpgradeView(
    String operation,
    int from,
    int to,
    String stage,
    boolean running,
    String text,
    boolean online,
    int serving,
    Optional<String> failure) {
  static UpgradeView of(Upgrade upgrade, boolean isRedundant) {
    UpgradePlan plan = upgrade.plan();
    return new UpgradeView(
        upgrade.id().toString(),
        plan.from(),
        plan.to(),
        Words.of(upgrade.stage()),
        upgrade.isRunning(),
        upgrade.online().isPresent()
            ? onlineText(upgrade) + nextStep(upgrade, isRedundant)
            : text(upgrade),
        upgrade.online().isPresent(),
        upgrade.activeVersion(),
        upgrade.online().flatMap(OnlineProgress::failure));
  }

  /**
   * Returns advice on how to continue an online upgrade, or an empty text. The switch to the other
   * major version needs every data node, so advice is given only in a redundant cluster (I14).
   */
  private static String nextStep(Upgrade upgrade, boolean isRedundant) {
    if (!isRedundant || upgrade.stage() != Upgrade.Stage.REPLICATING) {
      return "";
    }
    return "; continue with regent upgrade-postgres "
        + (upgrade.isCommitted() ? "--finish or --switch-back" : "--switch or --abort");
  }

  private static String onlineText(Upgrade upgrade) {
    int active = upgrade.activeVersion();
    int other = upgrade.inactiveVersion();
    String failure =
        upgrade
            .online()
            .flatMap(OnlineProgress::failure)
            .map(why -> "; replication to PostgreSQL %d has ended: %s".formatted(other, why))
            .orElse("");
    return switch (upgrade.stage()) {
      case SYNCHRONIZING ->
          "PostgreSQL %d is serving, and the copies with %d are being synchronized"
              .formatted(active, other);
      case REPLICATING ->
          "PostgreSQL %d is serving, and the copies with %d follow it".formatted(active, other);
      case STOPPING, CONVERTING, LINKING ->
          "%s is stopping for the switch to PostgreSQL %d".formatted(upgrade.source(), other);
      case SWITCHING -> "the data nodes are starting PostgreSQL " + active;
      case FINISHING ->
          "PostgreSQL %d is serving, and its primary is doing the last steps%s"
              .formatted(active, failure);
      case COMPLETED -> text(upgrade) + failure;
      case ABORTED -> "the upgrade to PostgreSQL %d was aborted%s".formatted(other, failure);
    };
  }

  private static String text(Upgrade upgrade) {
    int to = upgrade.plan().to();
    return switch (upgrade.stage()) {
      case SYNCHRONIZING, REPLICATING, STOPPING ->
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
}
