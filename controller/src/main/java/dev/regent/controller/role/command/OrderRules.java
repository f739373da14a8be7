package dev.regent.controller.role.command;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.event.OrderEvent;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.OrderChange;

/**
 * Decides a command with a signed order (W3). An order is a setting, such as the replication mode,
 * that a data node uses only if the cluster's certificate authority has signed it. Each data node
 * verifies the signature itself.
 */
final class OrderRules {
  private OrderRules() {}

  /**
   * Decides the command. It is refused if its signer had not seen the latest order for the same
   * setting, because the new order replaces that one and would undo it.
   */
  static Verdict decide(RoleView view, OrderCommand command) {
    long stored = OrderChange.lastNumber(view.state(), command.signed().order().subject());
    if (command.seen().filter(seen -> seen != stored).isPresent()) {
      return CommandRules.refuse(
          CommandResult.Kind.CONFLICT, "another command has just changed this; try again");
    }
    return switch (command) {
      case OrderCommand.Restate restate ->
          new Verdict.Do(new OrderEvent.Restated(restate.signed(), restate.by()));
      case OrderCommand.Signed signed -> {
        Verdict verdict = CommandRules.decide(view, signed.change());
        yield verdict instanceof Verdict.Do(var event)
            ? new Verdict.Do(new OrderEvent.Signed(event, signed.signed()))
            : verdict;
      }
    };
  }
}
