package dev.regent.controller.http.view;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.event.RestoreEvent;
import dev.regent.protocol.restore.Restore;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.Restores;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.text.MessageText;
import java.time.Instant;
import java.util.Optional;

/**
 * The restore in the status of a database, and its events in the history. A restore builds a copy
 * of the database from a backup on one node. That copy replaces the live database only if an
 * operator accepts it.
 *
 * @param operation the revision at which the restore was ordered
 * @param stage restoring, ready, accepted, switching, abandoned or failed
 * @param timeline the timeline whose history the copy replays
 * @param host where the copy accepts read-only connections on {@code port}, while it is ready
 * @param copy the progress of the backup's files, while they are being restored
 */
public record RestoreView(
    String operation,
    String node,
    String target,
    int timeline,
    String stage,
    String text,
    Optional<String> position,
    Optional<String> lastCommit,
    Optional<String> backup,
    Optional<String> host,
    Optional<Integer> port,
    Optional<StatusView.CopyView> copy) {

  /**
   * The fields that restores add to the status.
   *
   * @param lastRestore the operation (revision) of the last restore that became the live database
   */
  public record Fields(Optional<RestoreView> restore, Optional<String> lastRestore) {}

  public static Fields of(VoterState voter) {
    Restores all = voter.replica().state().flatMap(DatabaseState::restores).orElse(Restores.NONE);
    return new Fields(
        all.current().map(one -> of(voter, one)), all.lastCompleted().map(Object::toString));
  }

  private static RestoreView of(VoterState voter, Restore restore) {
    Optional<RestorePoint> point = point(restore.stage());
    Optional<Integer> port =
        restore.stage() instanceof Restore.Ready ready
            ? Optional.of(ready.port())
            : Optional.empty();
    return new RestoreView(
        restore.id().toString(),
        restore.node().name(),
        restore.target().text(),
        restore.timeline().number(),
        MessageText.kind(restore.stage()),
        text(restore),
        point.map(one -> one.position().lsn().toString()),
        point.flatMap(RestorePoint::lastCommit).map(Instant::toString),
        point.map(RestorePoint::backup),
        port.flatMap(_ -> voter.setup().database().dataNode(restore.node()))
            .map(DataNodeSettings::endpoint)
            .map(endpoint -> endpoint.host()),
        port,
        voter
            .observations()
            .report(restore.node())
            .filter(_ -> isRestoring(voter, restore.node()))
            .flatMap(heard -> heard.what().copying())
            .map(NodeViews::copy));
  }

  /**
   * Returns whether the node is restoring a backup. The copy progress that it reports then belongs
   * to the restore, and not to its own data directory.
   */
  static boolean isRestoring(VoterState voter, NodeId node) {
    return voter
        .replica()
        .state()
        .flatMap(DatabaseState::restore)
        .filter(one -> one.node().equals(node) && one.stage() instanceof Restore.Restoring)
        .isPresent();
  }

  private static Optional<RestorePoint> point(Restore.Stage stage) {
    return switch (stage) {
      case Restore.Ready ready -> Optional.of(ready.point());
      case Restore.Accepted accepted -> Optional.of(accepted.point());
      case Restore.Switching switching -> Optional.of(switching.point());
      case Restore.Restoring _, Restore.Abandoned _, Restore.Failed _ -> Optional.empty();
    };
  }

  static String text(Restore restore) {
    NodeId node = restore.node();
    String target = restore.target().text();
    return switch (restore.stage()) {
      case Restore.Restoring _ -> "%s is restoring a copy to %s".formatted(node, target);
      case Restore.Ready ready ->
          "the copy on %s is restored to %s and serves read-only on port %d; %s"
              .formatted(node, target, ready.port(), text(ready.point()));
      case Restore.Accepted _ -> "%s is preparing its copy to become the primary".formatted(node);
      case Restore.Switching _ -> "the copy on %s is becoming the primary".formatted(node);
      case Restore.Abandoned(String why) ->
          "the restore was abandoned, and the database keeps its history: " + why;
      case Restore.Failed(String why) ->
          "the restore to %s failed, and the database is unchanged: %s".formatted(target, why);
    };
  }

  private static String text(RestorePoint point) {
    return point
        .lastCommit()
        .map(at -> "its last transaction committed at " + at)
        .orElse("it has no transaction after the backup " + point.backup());
  }

  /** Describes an event for the history. */
  public static EventText of(RestoreEvent event) {
    return switch (event) {
      case RestoreEvent.RestoreOrdered order ->
          EventText.about(
              "restore-ordered",
              order.node(),
              "asked by " + order.by(),
              "%s restores a copy to %s, following timeline %s"
                  .formatted(order.node(), order.target().text(), order.timeline()));
      case RestoreEvent.RestoreReady(var paused) ->
          EventText.general(
              "restore-ready",
              "replay has reached the target",
              "the copy is at %s; %s".formatted(paused.point().position(), text(paused.point())));
      case RestoreEvent.RestoreAccepted accepted ->
          EventText.general(
              "restore-accepted",
              accepted.by() + " accepted the loss of all later writes",
              "the copy at %s will replace the database; timeline %s is reserved for it"
                  .formatted(accepted.point().position(), accepted.timeline()));
      case RestoreEvent.RestoreSwitchStarted _ ->
          EventText.general(
              "restore-switch-started",
              "the copy has ended its recovery",
              "the primary's lease is no longer renewed, and the copy is to be promoted");
      case RestoreEvent.RestoreAbandoned(String why) ->
          EventText.general("restore-abandoned", why, "the old history gets a primary again");
      case RestoreEvent.RestoreFailed(String why) ->
          EventText.general("restore-failed", why, "the restore has not changed the database");
      case RestoreEvent.RestoreDiscarded(String by) ->
          EventText.general("restore-discarded", "asked by " + by, "the copy is deleted");
    };
  }
}
