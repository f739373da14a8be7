package dev.regent.controller.voter;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.message.Message;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Asks every data node that reports and is not in maintenance to check new settings before they are
 * proposed, so that an invalid value does not reach a running server (M14, M16). If the leader
 * steps down during a check, the command is refused.
 */
final class SettingsTrial {
  /**
   * How long the data nodes have to answer. It is shorter than the time for which an operator's
   * command waits for its answer.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  private SettingsTrial() {}

  /** Returns the verdict on the command, or nothing while answers are outstanding. */
  static Optional<Verdict.Settled> judge(
      Turn turn, RoleView view, VoterState.Ask ask, Verdict.AskNodes wanted) {
    Optional<VoterState.Trial> trial =
        ask.trial().filter(begun -> begun.settings().equals(wanted.settings()));
    if (trial.isEmpty()) {
      begin(turn, view, ask, wanted.settings());
      return Optional.empty();
    }
    SortedMap<NodeId, List<String>> answers = trial.get().answers();
    List<String> problems = new ArrayList<>();
    answers.forEach((node, found) -> found.forEach(one -> problems.add(node + ": " + one)));
    if (!problems.isEmpty()) {
      return refuse(
          CommandResult.Kind.INVALID, "nothing was changed; " + MessageText.few(problems, "; "));
    }
    List<NodeId> missing = new ArrayList<>(trial.get().asked());
    missing.removeAll(answers.keySet());
    if (missing.isEmpty()) {
      return Optional.of(new Verdict.Do(wanted.event()));
    }
    return turn.now().since(trial.get().since()).compareTo(PATIENCE) < 0
        ? Optional.empty()
        : refuse(
            CommandResult.Kind.UNFIT,
            "nothing was changed: %s did not report within %d s whether its PostgreSQL accepts this"
                .formatted(missing, PATIENCE.toSeconds()));
  }

  private static void begin(Turn turn, RoleView view, VoterState.Ask ask, ServerSettings settings) {
    List<NodeId> asked =
        view.dataNodes().stream()
            .filter(node -> view.fresh(node).isPresent())
            .filter(node -> !view.state().tags(node).maintenance())
            .toList();
    var trial =
        new VoterState.Trial(turn.now().nanos(), turn.now(), settings, asked, new TreeMap<>());
    replace(turn, ask, ask.with(trial));
    asked.forEach(node -> turn.send(node, new Message.TrySettings(trial.number(), settings)));
  }

  static void answered(Turn turn, Message.SettingsTried tried) {
    for (VoterState.Ask ask : turn.asks()) {
      ask.trial()
          .filter(trial -> trial.number() == tried.id())
          .ifPresent(trial -> replace(turn, ask, ask.with(with(trial, tried))));
    }
  }

  private static VoterState.Trial with(VoterState.Trial trial, Message.SettingsTried tried) {
    TreeMap<NodeId, List<String>> answers = new TreeMap<>(trial.answers());
    answers.put(tried.node(), tried.problems());
    return new VoterState.Trial(
        trial.number(), trial.since(), trial.settings(), trial.asked(), answers);
  }

  private static void replace(Turn turn, VoterState.Ask before, VoterState.Ask after) {
    turn.waiting(turn.asks().stream().map(ask -> ask.equals(before) ? after : ask).toList());
  }

  private static Optional<Verdict.Settled> refuse(CommandResult.Kind kind, String why) {
    return Optional.of(new Verdict.Refuse(new CommandResult.Refused(kind, why)));
  }
}
