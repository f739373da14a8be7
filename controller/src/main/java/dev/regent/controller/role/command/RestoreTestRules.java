package dev.regent.controller.role.command;

import dev.regent.controller.role.choice.Candidates;
import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.event.BackupEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.restore.RestoreTests;
import dev.regent.protocol.state.Backups;
import dev.regent.protocol.state.DatabaseState;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides commands about restore tests, for a cluster that has backups. */
final class RestoreTestRules {
  private RestoreTestRules() {}

  static Verdict decide(RoleView view, Backups backups, BackupCommand.OfRestoreTests command) {
    return switch (command) {
      case BackupCommand.StartRestoreTest(var by) -> start(view, backups, by);
      case BackupCommand.ScheduleRestoreTests(var every, var by) ->
          new Verdict.Do(new BackupEvent.RestoreTestsScheduled(every, by));
      case BackupCommand.RecordRestoreTest(var result) ->
          backups.tests().order().equals(Optional.of(result.order()))
              ? new Verdict.Do(new BackupEvent.RestoreTestEnded(result))
              : CommandRules.refuse(Kind.CONFLICT, "that restore test has already ended");
    };
  }

  /**
   * Orders a restore test on a standby. It replaces a test whose node has failed or has become the
   * primary.
   */
  private static Verdict start(RoleView view, Backups backups, String by) {
    if (backups.last().isEmpty() && backups.summary().filter(it -> it.count() > 0).isEmpty()) {
      return CommandRules.refuse(Kind.CONFLICT, "the first backup has not finished yet");
    }
    List<NodeId> standbys = standbys(view);
    Optional<NodeId> running =
        backups.tests().order().map(RestoreTests.Order::node).filter(standbys::contains);
    if (running.isPresent()) {
      return CommandRules.refuse(
          Kind.CONFLICT, "a restore test is already running on " + running.get());
    }
    // A standby that commits wait for is the last choice, because the test loads its disk.
    return standbys.stream()
        .min(Comparator.comparing(view.state().sync()::contains))
        .<Verdict>map(node -> new Verdict.Do(new BackupEvent.RestoreTestOrdered(node, by)))
        .orElseGet(() ->
            CommandRules.refuse(
                Kind.UNFIT, "a restore test needs a running standby; see regent status"));
  }

  private static List<NodeId> standbys(RoleView view) {
    DatabaseState state = view.state();
    return view.dataNodes().stream()
        .filter(node -> !state.isLastPromoted(node) && !state.isLeaving(node))
        .filter(node -> !state.tags(node).maintenance() && !state.isDrained(node))
        .filter(node -> view.fresh(node).filter(Candidates::isFit).isPresent())
        .toList();
  }
}
