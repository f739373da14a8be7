package dev.regent.protocol.command;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.Format;
import dev.regent.protocol.pooler.PoolerPlan;

/**
 * A command for an optional service, such as the pooler or the backups. It changes no role, so
 * restores and upgrades are not in this family. Declare the commands of a new service in this file.
 */
@JsonSubTypes({
  @JsonSubTypes.Type(value = Command.SetPooler.class, name = "set-pooler"),
  @JsonSubTypes.Type(value = Command.SetWitnessWal.class, name = "set-witness-wal"),
  @JsonSubTypes.Type(value = Command.Notify.class, name = "notify"),
  @JsonSubTypes.Type(value = Command.RecordHook.class, name = "record-hook"),
  @JsonSubTypes.Type(value = Command.ConfigureBackups.class, name = "configure-backups"),
  @JsonSubTypes.Type(value = Command.StartBackup.class, name = "start-backup"),
  @JsonSubTypes.Type(value = Command.RecordBackup.class, name = "record-backup"),
  @JsonSubTypes.Type(value = Command.RecordRepository.class, name = "record-repository"),
  @JsonSubTypes.Type(value = Command.ScheduleRestoreTests.class, name = "schedule-restore-tests"),
  @JsonSubTypes.Type(value = Command.StartRestoreTest.class, name = "start-restore-test"),
  @JsonSubTypes.Type(value = Command.RecordRestoreTest.class, name = "record-restore-test")
})
public sealed interface ServiceCommand extends Command.OfService
    permits Command.SetPooler,
        Command.SetWitnessWal,
        Command.Notify,
        Command.RecordHook,
        Command.OfBackups {
  @Override
  default int format() {
    return switch (this) {
      case SetPooler order when order.removesAddress().isPresent() -> Format.POOLER_ADDRESS;
      case SetPooler order -> order.plan().map(PoolerPlan::format).orElse(Format.POOLER);
      case SetWitnessWal _ -> Format.WITNESS_WAL;
      case Notify _ -> Format.NOTIFICATIONS;
      case RecordHook _ -> Format.SCHEDULE;
      case OfBackups _ -> Format.BACKUPS;
    };
  }
}
