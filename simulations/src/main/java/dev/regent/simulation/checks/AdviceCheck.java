package dev.regent.simulation.checks;

import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.voter.Effect;
import dev.regent.controller.voter.VoterInput;
import dev.regent.controller.voter.VoterRules;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Revision;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.base.Nanos;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * I14: while the cluster is not redundant, the coordinator accepts every command that its status or
 * one of its refusals advises. The commands are dry runs on a copy of its state, so they do not
 * change the simulation. To limit the cost, the check runs once for each revision and then at
 * intervals.
 */
public final class AdviceCheck implements Inspector {
  private static final long INTERVAL = 2 * Nanos.SECOND;

  private final World world;
  private final Map<String, Optional<Command>> parsed = new TreeMap<>();
  private Optional<Coordinator> due = Optional.empty();
  private Revision checked = Revision.NONE;
  private long checkedAt;

  public AdviceCheck(World world) {
    this.world = world;
  }

  /** A coordinator that can answer commands, and its clock. */
  private record Coordinator(VoterState state, MonotonicTime now, Instant wall) {
    /** A new coordinator refuses commands until the voters have said what they can read (M17). */
    boolean knowsFormats() {
      return now.since(state.leaderMemory().leadingSince())
              .compareTo(state.setup().election().electionTimeout())
          > 0;
    }

    Optional<String> refusal(Command command) {
      var asked = new VoterInput.Asked(-1, new Command.Try(command));
      for (Effect effect : VoterRules.decide(state, asked, now, wall).effects()) {
        if (effect instanceof Effect.Answer(long id, CommandResult.Refused refused)
            && id == asked.id()
            && refused.kind() != CommandResult.Kind.NO_QUORUM) {
          return Optional.of(refused.message());
        }
      }
      return Optional.empty();
    }
  }

  @Override
  public void voter(NodeId node, VoterState state) {
    if (state.leadership() instanceof Leadership.Leading leading
        && leading.active()
        && leading.pending().isEmpty()
        && (leading.committed().revision().isAbove(checked)
            || world.now() - checkedAt >= INTERVAL)) {
      var clock = world.node(node).clock();
      due =
          Optional.of(new Coordinator(state, clock.now(), clock.wall()))
              .filter(Coordinator::knowsFormats);
      checked = leading.committed().revision();
      checkedAt = world.now();
    }
  }

  @Override
  public void happened() {
    if (due.isPresent()) {
      Coordinator coordinator = due.get();
      due = Optional.empty();
      check(coordinator);
    }
  }

  private void check(Coordinator coordinator) {
    StatusView status = StatusViews.of(coordinator.state(), coordinator.now());
    if (status.redundant() || !status.quorum()) {
      return;
    }
    requireAccepted(coordinator, "the status", status.toString());
    List<NodeId> nodes =
        coordinator.state().setup().database().dataNodes().stream().map(one -> one.node()).toList();
    for (String attempt : AdvisedCommands.attempts(nodes)) {
      refusal(coordinator, attempt)
          .ifPresent(text -> requireAccepted(coordinator, "the refusal of " + attempt, text));
    }
  }

  private void requireAccepted(Coordinator coordinator, String source, String text) {
    for (String advised : AdvisedCommands.in(text)) {
      Optional<String> refusal = refusal(coordinator, advised);
      if (refusal.isPresent()) {
        throw new Violation(
            "I14: %s advises regent %s, which is refused: %s%nThe text was: %s"
                .formatted(source, advised, refusal.get(), text));
      }
    }
  }

  private Optional<String> refusal(Coordinator coordinator, String line) {
    int other =
        coordinator
            .state()
            .replica()
            .state()
            .flatMap(state -> state.upgrade())
            .map(Upgrade::inactiveVersion)
            .orElse(0);
    return parsed
        .computeIfAbsent(other + line, _ -> TypedCommand.of(line, other))
        .map(coordinator::refusal)
        .orElse(Optional.of("the command is incomplete, or TypedCommand does not know it"));
  }
}
