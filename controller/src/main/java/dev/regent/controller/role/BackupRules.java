package dev.regent.controller.role;

import dev.regent.controller.role.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.state.Backups;
import java.util.Optional;
import java.util.function.Predicate;

/** Decides commands about backups. */
final class BackupRules {
  private BackupRules() {}

  static Verdict decide(RoleView view, Command.OfBackups command) {
    return switch (command) {
      case Command.ConfigureBackups(var plan, var by) ->
          plan.schedule()
              .problem()
              .map(why -> CommandRules.refuse(Kind.INVALID, why))
              .orElseGet(() -> new Verdict.Do(new LedgerEvent.BackupsConfigured(plan, by)));
      case Command.StartBackup(var type, var by) ->
          view.state().backups().isPresent()
              ? new Verdict.Do(new LedgerEvent.BackupOrdered(type, by))
              : notSetUp();
      case Command.RecordBackup(var result) ->
          propose(
              view,
              new LedgerEvent.BackupEnded(result),
              backups -> backups.isOrdered(result.order()),
              "that backup has already ended");
      case Command.RecordRepository(var id, var summary, var by) ->
          propose(
              view,
              new LedgerEvent.RepositoryRead(summary, by),
              backups -> backups.plan().id().equals(id),
              "the cluster now uses another repository");
      case Command.OfRestoreTests test ->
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
