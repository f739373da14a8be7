package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.state.Activity;
import dev.regent.protocol.state.DatabaseState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An operation in progress, such as a backup or a role change, as the status lists it.
 *
 * @param node the node that it concerns, if it concerns only one
 */
public record ActivityView(String kind, Optional<String> node, String text) {
  static List<ActivityView> allOf(VoterState voter, MonotonicTime now, boolean isRedundant) {
    return voter.replica().state().stream()
        .flatMap(state ->
            Stream.concat(
                Activity.allOf(state).stream().map(one -> of(one, state, isRedundant)),
                state.pooler().isEmpty() ? stoppingPoolers(voter, now) : Stream.empty()))
        .toList();
  }

  private static ActivityView of(Activity activity, DatabaseState state, boolean isRedundant) {
    String phase = PhaseView.of(state.phase()).text();
    return switch (activity) {
      case Activity.RoleChange _ -> general("role-change", phase);
      case Activity.Following _ -> general("following", phase);
      case Activity.Paused _ -> general("pause", phase);
      case Activity.NodeWork(var node, var task) ->
          about(
              Words.of(task.kind()),
              node,
              "PostgreSQL on %s is being %s".formatted(node, participle(task.kind())));
      case Activity.Removing(var node) ->
          about("removal", node, "node %s is being removed".formatted(node));
      case Activity.VoteChanging(var node, boolean votes) ->
          about(
              "vote-change",
              node,
              "node %s is %s vote".formatted(node, votes ? "getting a" : "losing its"));
      case Activity.ModeChanging(var order) ->
          general("mode-change", "the replication mode is changing to " + Words.of(order.mode()));
      case Activity.BackingUp(var order) ->
          general(
              "backup",
              "a backup (%s) is ordered and has not finished".formatted(Words.of(order.type())));
      case Activity.TestingRestore(var order) ->
          about("restore-test", order.node(), "the backups are being tested on " + order.node());
      case Activity.Restoring(var restore) ->
          about("restore", restore.node(), RestoreView.text(restore));
      case Activity.Upgrading(var upgrade) ->
          general("upgrade", UpgradeView.of(upgrade, isRedundant).text());
    };
  }

  private static String participle(NodeTask.Kind kind) {
    return switch (kind) {
      case RESTART -> "restarted";
      case COPY -> "reinitialized";
      case COPY_IN_PLACE -> "reinitialized in place";
      case RELOAD -> "reloaded";
      case ARCHIVE_LAST_WAL, USE_RESTORE, UNDO_RESTORE -> "restored";
    };
  }

  /**
   * Lists the nodes whose pooler is still stopping. The ledger forgets a disabled pooler at once,
   * but a node reports it until it has stopped.
   */
  private static Stream<ActivityView> stoppingPoolers(VoterState voter, MonotonicTime now) {
    return voter.setup().database().dataNodes().stream()
        .flatMap(data -> voter.observations().report(data.node()).stream())
        .filter(heard -> heard.what().pooler().isPresent())
        .filter(heard -> heard.isWithin(voter.setup().lease().patience(), now))
        .map(heard -> heard.what().session().node())
        .map(node -> about("pooler-stop", node, "the pooler on %s is stopping".formatted(node)));
  }

  private static ActivityView general(String kind, String text) {
    return new ActivityView(kind, Optional.empty(), text);
  }

  private static ActivityView about(String kind, NodeId node, String text) {
    return new ActivityView(kind, Optional.of(node.name()), text);
  }
}
