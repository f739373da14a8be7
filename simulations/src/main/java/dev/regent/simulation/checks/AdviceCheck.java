package dev.regent.simulation.checks;

import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.StatusViews;
import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.RoleView;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * I14: while the cluster is not redundant, the coordinator accepts every command that its status or
 * one of its refusals advises. The commands are dry runs on a copy of its state, so they do not
 * change the simulation. To limit the cost, the check runs once for each revision and then at
 * intervals. The advice about zones is also checked while the cluster is redundant.
 */
public final class AdviceCheck implements Inspector {
  private static final long INTERVAL = 2 * Nanos.SECOND;

  /**
   * The target version for {@code upgrade-postgres --switch} when no upgrade exists. The value does
   * not matter, because the command is then refused for any version.
   */
  private static final int ANY_VERSION = 17;

  private final World world;
  private final Map<List<NodeId>, List<String>> attempts = new HashMap<>();
  private final Map<String, Optional<Command>> parsed = new TreeMap<>();
  private Optional<Coordinator> due = Optional.empty();
  private Revision checked = Revision.NONE;
  private long checkedAt;

  public AdviceCheck(World world) {
    this.world = world;
  }

  /** A coordinator that can answer commands, and its clock. */
  private record Coordinator(VoterState state, MonotonicTime now, Instant wall) {
    RoleView view() {
      return state.roleView((Leadership.Leading) state.leadership(), now);
    }

    /**
     * Returns whether the voters have had time to report which versions of the ledger's format they
     * can read. A new coordinator refuses commands until they have (M17).
     */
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
    if (!status.quorum() || (status.redundant() && status.monitoring().zoneOutlook().isEmpty())) {
      return;
    }
    RoleView view = coordinator.view();
    Map<String, String> sources = new TreeMap<>();
    AdvisedCommands.in(status.toString()).forEach(advised -> sources.put(advised, "the status"));
    // Call CommandRules directly: it produces all refusals that contain advice, and is cheaper than
    // a full step of the voter.
    List<String> tried =
        status.redundant()
            ? List.of()
            : attempts.computeIfAbsent(view.dataNodes(), AdvisedCommands::attempts);
    for (String attempt : tried) {
      if (CommandRules.decide(view, command(view, attempt).orElseThrow())
          instanceof CommandRules.Verdict.Refuse(var refusal)) {
        AdvisedCommands.in(refusal.message())
            .forEach(advised -> sources.put(advised, "the refusal of " + attempt));
      }
    }
    sources.forEach((advised, source) -> {
      Optional<String> refusal =
          command(view, advised)
              .map(coordinator::refusal)
              .orElse(Optional.of("the command is incomplete, or TypedCommand does not know it"));
      if (refusal.isPresent()) {
        throw new Violation(
            "I14: %s advises regent %s, which is refused: %s"
                .formatted(source, advised, refusal.get()));
      }
    });
  }

  private Optional<Command> command(RoleView view, String line) {
    int other = view.state().upgrade().map(Upgrade::inactiveVersion).orElse(ANY_VERSION);
    return parsed.computeIfAbsent(other + line, _ -> TypedCommand.of(line, other));
  }
}
