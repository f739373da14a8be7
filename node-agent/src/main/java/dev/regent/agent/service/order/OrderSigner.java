package dev.regent.agent.service.order;

import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.role.command.PoolerRules;
import dev.regent.controller.tls.Authority;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.command.BackupCommand;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.order.Order;
import dev.regent.protocol.order.SignedOrder;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.OrderChange;
import dev.regent.protocol.text.MessageText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Signs what a command makes of the accepted orders, and never of the ledger's word alone. */
record OrderSigner(
    DatabaseSettings database, Authority authority, AcceptedOrders accepted, DatabaseState ledger) {
  /** A dry run gets no signature, because a witness could store it. */
  private static final ServerSettings.Signature DRY_RUN = new ServerSettings.Signature(0, "");

  Command signed(Command command, Instant now) {
    return OrderCommand.subjectOf(command).isPresent()
        ? signed(command, Optional.of(now))
        : command;
  }

  /** The time is absent for a dry run. */
  private Command signed(Command command, Optional<Instant> time) {
    return switch (command) {
      case Command.Once(var wanted, var key) -> new Command.Once(signed(wanted, time), key);
      case Command.Try(var wanted) -> new Command.Try(signed(wanted, Optional.empty()));
      case Command.Schedule(var wanted, var at) -> {
        // It has the number of its due time, so that it outranks the orders given until then.
        Command change = completed(wanted);
        SignedOrder order = sign(result(change), time.map(_ -> at));
        yield new Command.Schedule(new OrderCommand.Signed(change, order, Optional.empty()), at);
      }
      case Command _ -> immediate(completed(command), time);
    };
  }

  /** An administrator may confirm what the ledger has, although that changes nothing there. */
  private Command immediate(Command change, Optional<Instant> time) {
    SignedOrder signed = sign(result(change), time);
    Order.Subject subject = signed.order().subject();
    boolean confirms =
        accepted.refused(ledger).contains(subject)
            && signed.order().equals(OrderChange.current(ledger, subject))
            && !(change instanceof BackupCommand.ConfigureBackups);
    return confirms
        ? new OrderCommand.Restate(signed, seen(subject), change.by())
        : new OrderCommand.Signed(change, signed, seen(subject));
  }

  Command restated(Order.Subject subject, String by, Instant now) {
    return new OrderCommand.Restate(
        sign(accepted.of(subject).order(), Optional.of(now)), seen(subject), by);
  }

  private Optional<Long> seen(Order.Subject subject) {
    return Optional.of(OrderChange.lastNumber(ledger, subject));
  }

  private SignedOrder sign(Order order, Optional<Instant> time) {
    long lowest = accepted.of(order.subject()).number() + 1;
    return new SignedOrder(
        order,
        time.map(at -> Math.max(lowest, at.toEpochMilli()))
            .map(number ->
                new ServerSettings.Signature(
                    number, authority.sign(order.signedText(database.name(), number))))
            .orElse(DRY_RUN));
  }

  /** The coordinator would take what a command leaves out from the ledger. */
  private Command completed(Command command) {
    return command instanceof Command.SetMode(var mode, var confirmations, var by)
        ? new Command.SetMode(
            Optional.of(mode.orElse(accepted.mode().mode())),
            Optional.of(
                confirmations.or(accepted.mode()::confirmations).orElse(database.confirmations())),
            by)
        : command;
  }

  private Order result(Command change) {
    DatabaseState own = accepted.appliedTo(ledger);
    return switch (change) {
      case Command.SetMode set -> new Order.Mode(set.mode().orElseThrow(), set.confirmations());
      case Command.Notify notify ->
          new Order.Webhooks(
              own.notificationsAt(Revision.NONE)
                  .after(notify.change())
                  .map(Notifications::webhooks)
                  .orElse(List.of()));
      case Command.SetPooler set ->
          new Order.Pooler(
              set.plan()
                  .map(plan ->
                      PoolerRules.merged(plan, set.removesAddress().orElse(false), own.pooler())));
      case Command.SetWitnessWal set -> new Order.WalOnWitness(set.plan());
      case BackupCommand.ConfigureBackups set ->
          new Order.Retention(Optional.of(set.plan().schedule().retention()));
      case Command _ ->
          throw new IllegalArgumentException("not an order: " + MessageText.kind(change));
    };
  }
}
