package dev.regent.controller.voter;

import dev.regent.controller.role.CommandRules;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.Message;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Records the address of a machine that replaces another, before it takes over the vote (M20). */
final class Relocation {
  private Relocation() {}

  /** Returns the verdict on a command, given that of the rules which know no addresses. */
  static CommandRules.Verdict decide(
      Turn turn, RoleView view, Command command, CommandRules.Verdict verdict) {
    if (!(command instanceof Command.ConfirmVoterGone confirm)) {
      return verdict;
    }
    List<Member> members = members(turn, command);
    if (verdict instanceof CommandRules.Verdict.Do replace) {
      return view.state().members().equals(Optional.of(members))
          ? verdict
          : new CommandRules.Verdict.RecordFirst(replace.event());
    }
    return members.equals(turn.setup().members()) || awaitsVote(turn, view, confirm.node())
        ? verdict
        : new CommandRules.Verdict.Do(new LedgerEvent.MembersRecorded(members));
  }

  private static boolean awaitsVote(Turn turn, RoleView view, NodeId node) {
    return view.state()
        .voters()
        .of(node)
        .filter(voter ->
            !hello(turn, node)
                .map(Message.Hello::incarnation)
                .equals(Optional.of(voter.incarnation())))
        .isPresent();
  }

  /** Returns the members that the ledger must have before the command is carried out. */
  static List<Member> members(Turn turn, Command command) {
    return turn.setup().members().stream()
        .map(member ->
            command instanceof Command.ConfirmVoterGone confirm
                    && confirm.node().equals(member.node())
                ? hello(turn, member.node())
                    .flatMap(Message.Hello::member)
                    .map(member::at)
                    .orElse(member)
                : member)
        .toList();
  }

  private static Optional<Message.Hello> hello(Turn turn, NodeId node) {
    Duration recent = turn.setup().election().electionTimeout().multipliedBy(3);
    return Optional.ofNullable(turn.observations().hellos().get(node))
        .filter(heard -> heard.isWithin(recent, turn.now()))
        .map(Observations.Heard::what);
  }
}
