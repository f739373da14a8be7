package dev.regent.controller.role.command;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.event.BackupEvent;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.state.Backups;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides commands about backups. */
final class BackupRules {
  private BackupRules() {}

  static Verdict decide(RoleView view, BackupCommand command) {
    return switch (command) {
      case BackupCommand.ConfigureBackups(var plan, var by) ->
          plan.schedule()
              .problem()
              .map(why -> CommandRules.refuse(Kind.INVALID, why))
              .orElseGet(() -> new Verdict.Do(new BackupEvent.BackupsConfigured(plan, by)));
      case BackupCommand.StartBackup(var type, var by) ->
          view.state().backups().isPresent()
              ? new Verdict.Do(new BackupEvent.BackupOrdered(type, by))
              : notSetUp();
      case BackupCommand.RecordBackup(var result) ->
          propose(
              view,
              new BackupEvent.BackupEnded(result),
              backups -> backups.isOrdered(result.order()),
              "that backup has already ended");
      case BackupCommand.RecordRepository(var id, var summary, var by) ->
          propose(
              view,
              new BackupEvent.RepositoryRead(summary, by),
              backups -> backups.plan().id().equals(id),
              "the cluster now uses another repository");
      case BackupCommand.OfRestoreTests test ->
          view.state()
              .backups()
              .map(backups -> RestoreTestRules.decide(view, backups, test))
              .orElseGet(BackupRules::notSetUp);
    };
  }

  private static Verdict notSetUp() {
    return CommandRules.refuse(Kind.CONFLICT, "backups are not set up; run regent backup setup");
  }

  private static Verdict propose(
      RoleView view, LedgerEvent event, Predicate<Backups> allows, String otherwise) {
    Optional<Backups> backups = view.state().backups();
    if (backups.isEmpty()) {
      return notSetUp();
    }
    return allows.test(backups.get())
        ? new Verdict.Do(event)
        : CommandRules.refuse(Kind.CONFLICT, otherwise);
  }
}
