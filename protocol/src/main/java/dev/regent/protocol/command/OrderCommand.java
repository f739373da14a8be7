package dev.regent.protocol.command;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.order.Order;
import dev.regent.protocol.order.SignedOrder;
import java.util.Optional;

/**
 * A command that changes a setting which a witness must not be able to forge, such as the
 * replication mode (W3). It carries the setting's new value, called an {@link Order}, with a data
 * node's signature.
 */
@JsonSubTypes({
  @JsonSubTypes.Type(value = OrderCommand.Signed.class, name = "signed-order"),
  @JsonSubTypes.Type(value = OrderCommand.Restate.class, name = "restate-order")
})
public sealed interface OrderCommand extends Command.OfOrders {
  /**
   * Returns the subject of a command, that is, the signed setting that it changes. Returns nothing
   * if the command needs no signed order.
   */
  static Optional<Order.Subject> subjectOf(Command command) {
    return switch (command) {
      case Command.Once once -> subjectOf(once.command());
      case Command.Try(var tried) -> subjectOf(tried);
      case Command.Schedule later -> subjectOf(later.command());
      case Command.SetMode _ -> Optional.of(Order.Subject.MODE);
      case Command.Notify(Notifications.Sent _, String _) -> Optional.empty();
      case Command.Notify _ -> Optional.of(Order.Subject.WEBHOOKS);
      case Command.SetPooler _ -> Optional.of(Order.Subject.POOLER);
      case Command.SetWitnessWal _ -> Optional.of(Order.Subject.WITNESS_WAL);
      case BackupCommand.ConfigureBackups _ -> Optional.of(Order.Subject.RETENTION);
      case Command _ -> Optional.empty();
    };
  }

  SignedOrder signed();

  /**
   * Returns the sequence number of the ledger's latest signature for this setting, as the signer
   * saw it. The leader refuses the command if that number has changed, because the command would
   * then undo another change. It is empty in a scheduled command.
   */
  Optional<Long> seen();

  /** An administrator's command, with the signed value that the setting has after it. */
  record Signed(Command change, SignedOrder signed, Optional<Long> seen) implements OrderCommand {
    @Override
    public String by() {
      return change.by();
    }
  }

  /**
   * Gives a setting a new signature without changing its value, for example after the certificate
   * authority has been replaced.
   */
  record Restate(SignedOrder signed, Optional<Long> seen, String by) implements OrderCommand {}
}
