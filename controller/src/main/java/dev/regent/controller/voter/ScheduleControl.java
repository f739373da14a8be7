package dev.regent.controller.voter;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.CommandRules;
import dev.regent.controller.role.RoleView;
import dev.regent.controller.role.ScheduleRules;
import dev.regent.protocol.Command;
import dev.regent.protocol.Revision;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.ScheduleEnd;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.Scheduled;
import java.time.Duration;
import java.util.Optional;

/**
 * Gives scheduled commands at their time: the one thing that a leader does by its wall clock.
 *
 * <p><b>Guarantees.</b> A command is given at most once, whoever leads, and is judged as if a
 * person gave it at that moment. Every role decision comes first.
 */
final class ScheduleControl {
  /** Later than this, whoever chose the time may not want it any more. */
  static final Duration LATEST = Duration.ofMinutes(5);

  private ScheduleControl() {}

  /** The refusal of a time that is over. */
  static Optional<CommandRules.Verdict> past(Turn turn, Command command) {
    Command wanted = command instanceof Command.Try tried ? tried.command() : command;
    if (!(wanted instanceof Command.Schedule(var _, var at)) || at.isAfter(turn.wall())) {
      return Optional.empty();
    }
    String why =
        "%s is over: at the leader %s it is %s".formatted(at, turn.setup().self(), turn.wall());
    return Optional.of(
        new CommandRules.Verdict.Refuse(
            new CommandResult.Refused(CommandResult.Kind.INVALID, why)));
  }

  static void act(Turn turn, RoleView view) {
    boolean isIdle =
        turn.leadership() instanceof Leadership.Leading leading && leading.pending().isEmpty();
    if (view.state().scheduled().isEmpty() || !isIdle || !ScheduleRules.isSettled(view)) {
      return;
    }
    Scheduled next = view.state().scheduled().getFirst();
    Optional<Revision> given = view.entry().receipt(next.key()).map(Entry.Receipt::revision);
    if (given.isPresent()) {
      Proposals.propose(
          turn,
          new LedgerEvent.ScheduleEnded(
              next.operation(), ScheduleEnd.GIVEN, "its time came", given));
    } else if (turn.wall().isAfter(next.at().plus(LATEST))) {
      drop(
          turn,
          next,
          "it could not be given within %d minutes of its time".formatted(LATEST.toMinutes()));
    } else if (!turn.wall().isBefore(next.at()) && knowsEnough(view)) {
      give(turn, view, next);
    }
  }

  /** A new leader would refuse what it has not heard enough of yet. */
  private static boolean knowsEnough(RoleView view) {
    return view.now()
        .isAtLeast(view.leaderMemory().leadingSince().plus(view.lease().suspectTime()));
  }

  private static void give(Turn turn, RoleView view, Scheduled next) {
    switch (ScheduleRules.due(view, next)) {
      case CommandRules.Verdict.Do(var event) ->
          Proposals.propose(turn, event, Optional.of(next.key()));
      case CommandRules.Verdict.RecordFirst _ ->
          Proposals.propose(turn, new LedgerEvent.MembersRecorded(turn.setup().members()));
      case CommandRules.Verdict.Refuse(var refusal) -> drop(turn, next, refusal.message());
      case CommandRules.Verdict.AskNodes _ -> drop(turn, next, "settings cannot be scheduled");
    }
  }

  private static void drop(Turn turn, Scheduled next, String why) {
    Proposals.propose(
        turn,
        new LedgerEvent.ScheduleEnded(
            next.operation(), ScheduleEnd.DROPPED, why, Optional.empty()));
  }
}
