package dev.regent.controller.voter;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.command.PlannedChanges;
import dev.regent.controller.role.command.ScheduleRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Revision;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.ScheduleEnd;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.Scheduled;
import java.time.Duration;
import java.util.Optional;

/**
 * Runs scheduled commands when they are due. This is the leader's only use of its wall clock for a
 * decision.
 *
 * <p><b>Guarantees.</b> A command runs at most once, even if the leader changes, and it is checked
 * as if an operator had just given it. Role decisions always take precedence.
 */
final class ScheduleControl {
  /**
   * A command that is overdue by more than this is dropped, because the operator may no longer want
   * it.
   */
  static final Duration LATEST = Duration.ofMinutes(5);

  private ScheduleControl() {}

  /** Returns a refusal if the command is scheduled for a time in the past. */
  static Optional<CommandRules.Verdict> past(Turn turn, Command command) {
    Command wanted = command instanceof Command.Try tried ? tried.command() : command;
    if (!(wanted instanceof Command.Schedule(var _, var at)) || at.isAfter(turn.wall())) {
      return Optional.empty();
    }
    String why =
        ("%s is in the past: on the" + " coordinator %s it is %s")
            .formatted(at, turn.setup().self(), turn.wall());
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

  /**
   * Returns whether the leader has led long enough to have received the data nodes' reports. Until
   * then it might refuse a valid command.
   */
  private static boolean knowsEnough(RoleView view) {
    return view.now().isAtLeast(view.leaderMemory().leadingSince().plus(view.lease().patience()));
  }

  private static void give(Turn turn, RoleView view, Scheduled next) {
    CommandRules.Verdict verdict = ScheduleRules.due(view, next);
    boolean mayWait = turn.wall().isBefore(next.at().plus(PlannedChanges.LONGEST_WAIT));
    if (mayWait && PlannedChanges.delays(view, verdict)) {
      return;
    }
    switch (verdict) {
      case CommandRules.Verdict.Do(var event) ->
          Proposals.propose(turn, event, Optional.of(next.key()));
      case CommandRules.Verdict.RecordFirst _ -> Proposals.recordMembers(turn);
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
