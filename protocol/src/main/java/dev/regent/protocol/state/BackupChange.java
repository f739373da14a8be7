package dev.regent.protocol.state;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.Revision;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupType;
import dev.regent.protocol.event.BackupEvent;
import dev.regent.protocol.restore.RestoreTests;

/** How the state of the backups changes. These events change nothing else. */
final class BackupChange {
  private BackupChange() {}

  static DatabaseState changed(DatabaseState state, Revision revision, BackupEvent event) {
    return state.with(
        switch (event) {
          case BackupEvent.BackupsConfigured(var plan, var _) -> configured(state, revision, plan);
          case BackupEvent.BackupOrdered(var type, var _) ->
              existing(state).with(new Backups.Order(revision, type));
          case BackupEvent.BackupEnded(var result) -> {
            Invariants.require(
                existing(state).isOrdered(result.order()), "only the ordered backup ends");
            yield existing(state).with(result);
          }
          case BackupEvent.RepositoryRead(var summary, var _) -> existing(state).with(summary);
          case BackupEvent.OfRestoreTests test ->
              existing(state).with(tested(existing(state).tests(), revision, test));
        });
  }

  /**
   * Applies a new plan. If it names a new repository, the earlier results are dropped and a full
   * backup is ordered.
   */
  private static Backups configured(DatabaseState state, Revision revision, BackupPlan plan) {
    return state
        .backups()
        .filter(before -> before.plan().hasRepositoryOf(plan))
        .map(before -> before.with(plan))
        .orElseGet(() -> empty(state, revision, plan));
  }

  /**
   * Forgets the backups after a change of PostgreSQL's major version, and orders a full backup of
   * the version that serves after the change.
   */
  static DatabaseState startedOver(DatabaseState state, Revision revision) {
    return state
        .backups()
        .map(before -> state.with(empty(state, revision, before.plan())))
        .orElse(state);
  }

  private static Backups empty(DatabaseState state, Revision revision, BackupPlan plan) {
    return Backups.of(plan)
        .with(new Backups.Order(revision, BackupType.FULL))
        .with(untested(state));
  }

  /**
   * Keeps the interval of the restore tests but drops their results, which say nothing about a new
   * repository.
   */
  private static RestoreTests untested(DatabaseState state) {
    return state
        .backups()
        .map(before -> RestoreTests.STANDARD.withInterval(before.tests().every()))
        .orElse(RestoreTests.STANDARD);
  }

  private static RestoreTests tested(
      RestoreTests tests, Revision revision, BackupEvent.OfRestoreTests event) {
    return switch (event) {
      case BackupEvent.RestoreTestsScheduled(var every, var _) -> tests.withInterval(every);
      case BackupEvent.RestoreTestOrdered(var node, var _) ->
          tests.with(new RestoreTests.Order(revision, node));
      case BackupEvent.RestoreTestEnded(var result) -> tests.with(result);
    };
  }

  private static Backups existing(DatabaseState state) {
    Invariants.require(state.backups().isPresent(), "backups are configured first");
    return state.backups().orElseThrow();
  }
}
