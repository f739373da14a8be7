package dev.regent.protocol.command;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.Format;
import dev.regent.protocol.pooler.PoolerPlan;

/**
 * A command for an optional service, such as the pooler or the backups. Such a command changes no
 * node's role. Restores and upgrades do, so their commands are declared elsewhere. Declare the
 * commands of a new service in this file.
 */
@JsonSubTypes({
  @JsonSubTypes.Type(value = Command.SetPooler.class, name = "set-pooler"),
  @JsonSubTypes.Type(value = Command.SetWitnessWal.class, name = "set-witness-wal"),
  @JsonSubTypes.Type(value = Command.Notify.class, name = "notify"),
  @JsonSubTypes.Type(value = Command.RecordHook.class, name = "record-hook"),
  @JsonSubTypes.Type(BackupCommand.class)
})
public sealed interface ServiceCommand extends Command.OfService
    permits Command.SetPooler,
        Command.SetWitnessWal,
        Command.Notify,
        Command.RecordHook,
        BackupCommand {
  @Override
  default int format() {
    return switch (this) {
      case SetPooler order when order.removesAddress().isPresent() -> Format.POOLER_ADDRESS;
      case SetPooler order -> order.plan().map(PoolerPlan::format).orElse(Format.POOLER);
      case SetWitnessWal _ -> Format.WITNESS_WAL;
      case Notify _ -> Format.NOTIFICATIONS;
      case RecordHook _ -> Format.SCHEDULE;
      case BackupCommand _ -> Format.BACKUPS;
    };
  }
}
