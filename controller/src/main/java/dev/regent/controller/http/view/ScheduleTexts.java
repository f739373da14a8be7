package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.command.DrainCommand;
import dev.regent.protocol.command.OrderCommand;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.text.MessageText;
import java.util.List;
import java.util.Optional;

/** Describes scheduled commands. */
public final class ScheduleTexts {
  private ScheduleTexts() {}

  public static EventText of(LedgerEvent.OfSchedule event) {
    return switch (event) {
      case LedgerEvent.CommandScheduled(var command, var at) ->
          EventText.general(
              "command-scheduled",
              "asked by " + command.by(),
              "%s%s at %s"
                  .formatted(verb(command), node(command).map(" (%s)"::formatted).orElse(""), at));
      case LedgerEvent.ScheduleEnded ended ->
          EventText.general(
                  "schedule-ended",
                  ended.why(),
                  "operation %s was %s%s"
                      .formatted(
                          ended.operation(),
                          Words.of(ended.end()),
                          ended.given().map(" as %s"::formatted).orElse("")))
              .because(ended.end());
    };
  }

  /** Returns the commands that have not been carried out yet, the earliest first. */
  static List<StatusView.ScheduledView> waiting(Entry entry) {
    return entry.waiting().stream()
        .map(one ->
            new StatusView.ScheduledView(
                one.operation().toString(),
                one.at().toString(),
                verb(one.command()),
                node(one.command()).map(NodeId::name),
                one.command().by()))
        .toList();
  }

  /** Returns the command's name in the API and on the command line. */
  private static String verb(Command command) {
    return switch (command) {
      case OrderCommand.Signed signed -> verb(signed.change());
      case Command.SetVote vote -> vote.votes() ? "give-vote" : "take-vote";
      case Command.SetZone _ -> "set-node";
      case Command.RunTask task -> task.kind().isCopy() ? "reinit" : Words.of(task.kind());
      case Command _ -> MessageText.kind(command);
    };
  }

  private static Optional<NodeId> node(Command command) {
    return switch (command) {
      case Command.Switchover switchover -> switchover.target();
      case Command.OfMembers order -> Optional.of(order.node());
      case Command.RunTask task -> task.node();
      case DrainCommand order -> order.node();
      case Command _ -> Optional.empty();
    };
  }
}
