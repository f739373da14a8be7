package dev.regent.protocol.state;

import dev.regent.protocol.Revision;
import dev.regent.protocol.backup.BackupPlan;
import dev.regent.protocol.backup.BackupSchedule;
import dev.regent.protocol.notify.Notifications;
import dev.regent.protocol.order.Order;
import dev.regent.protocol.order.SignedOrder;
import dev.regent.protocol.witness.WitnessWal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads orders from a state, and applies signed orders to a state (W3). An {@link Order} is the
 * value that an administrator has chosen for one subject, such as the replication mode or the
 * webhooks. A data node signs it, so that a witness cannot forge it.
 */
public final class OrderChange {
  private OrderChange() {}

  /** Returns the value that the state holds for a subject. */
  public static Order current(DatabaseState state, Order.Subject subject) {
    return switch (subject) {
      case MODE -> new Order.Mode(state.wantedMode(), state.order().map(ModeOrder::confirmations));
      case WEBHOOKS -> new Order.Webhooks(state.webhooks());
      case POOLER -> new Order.Pooler(state.pooler());
      case WITNESS_WAL -> new Order.WalOnWitness(state.witnessWal().map(WitnessWal::plan));
      case RETENTION ->
          new Order.Retention(state.backups().map(it -> it.plan().schedule().retention()));
    };
  }

  /**
   * Returns the subject's current value together with its latest signature, if there is one. The
   * signature is not verified, and may belong to an earlier value.
   */
  public static Optional<SignedOrder> lastSigned(DatabaseState state, Order.Subject subject) {
    return state.signatures().orElse(List.of()).stream()
        .filter(stored -> stored.subject() == subject)
        .findFirst()
        .map(stored -> new SignedOrder(current(state, subject), stored.signature()));
  }

  /** Returns the sequence number of the subject's latest signature, or 0 if there is none. */
  public static long lastNumber(DatabaseState state, Order.Subject subject) {
    return lastSigned(state, subject).map(signed -> signed.signature().number()).orElse(0L);
  }

  static DatabaseState signed(DatabaseState state, SignedOrder signed) {
    Order.Subject subject = signed.order().subject();
    return applied(state, signed.order())
        .withSignatures(
            Stream.concat(
                    state.signatures().orElse(List.of()).stream()
                        .filter(old -> old.subject() != subject),
                    Stream.of(new SignedOrder.Stored(subject, signed.signature())))
                .toList());
  }

  /**
   * Returns the state with the order's value in place of the current one. An order for the
   * replication mode or for keeping WAL on a witness changes nothing here. Those two change only
   * through their own events, in steps that keep acknowledged commits safe (M12, N2).
   */
  public static DatabaseState applied(DatabaseState state, Order order) {
    if (order.equals(OrderChange.current(state, order.subject()))) {
      return state;
    }
    return switch (order) {
      case Order.Webhooks(var webhooks) ->
          state.with(new Notifications(webhooks, state.notificationsAt(Revision.NONE).announced()));
      case Order.Pooler(var plan) -> state.withPooler(plan);
      case Order.Retention(var period) ->
          state
              .backups()
              .flatMap(backups -> period.map(time -> keptFor(backups, time)))
              .map(state::with)
              .orElse(state);
      case Order.Mode _, Order.WalOnWitness _ -> state;
    };
  }

  private static Backups keptFor(Backups backups, Duration retention) {
    BackupPlan plan = backups.plan();
    BackupSchedule old = plan.schedule();
    var schedule = new BackupSchedule(old.every(), old.fullEvery(), old.anchor(), retention);
    return backups.with(new BackupPlan(plan.id(), plan.place(), plan.stanza(), schedule));
  }
}
