package dev.regent.agent.service.hook;

import dev.regent.controller.ledger.Leadership;
import dev.regent.controller.role.command.FenceRules;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.HookResult;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Token;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Runs the operator's fence program, which powers off a revoked primary's machine, while this node
 * is the leader. The program runs only if that machine is silent and another node can take over
 * (see {@link FenceRules}), and at most once for each revoked fencing token.
 */
final class FenceHook {
  private final HookProgram program;
  private final Function<Command, Optional<CommandResult>> leader;
  private final Consumer<HookResult> history;
  private volatile Optional<Token> tried = Optional.empty();
  private volatile Optional<Running> running = Optional.empty();

  private record Running(NodeId node, Thread thread) {}

  FenceHook(
      HookProgram program,
      Function<Command, Optional<CommandResult>> leader,
      Consumer<HookResult> history) {
    this.program = program;
    this.leader = leader;
    this.history = history;
  }

  /** Handles each new state of the voter. It runs on the actor's thread, and never blocks. */
  void see(VoterState voter, MonotonicTime now) {
    running
        .filter(one -> isBack(one.node(), voter, now))
        .ifPresent(one -> {
          one.thread().interrupt();
          running = Optional.empty();
        });
    if (voter.leadership() instanceof Leadership.Leading leading
        && leading.active()
        && leading.pending().isEmpty()
        && leading.committed().state().phase() instanceof Phase.Revoked revoked
        && !tried.equals(Optional.of(revoked.token()))
        && FenceRules.isWanted(voter.roleView(leading, now), revoked)) {
      tried = Optional.of(revoked.token());
      running =
          Optional.of(
              new Running(
                  revoked.holder().node(),
                  Thread.ofPlatform().daemon().name("fence-program").start(() -> fence(revoked))));
    }
  }

  /**
   * Returns whether the revoked node sends reports again. If so, it may become the next primary, so
   * a fence program that is still running against it must be killed.
   */
  private static boolean isBack(NodeId node, VoterState voter, MonotonicTime now) {
    return voter.observations().hasReported(node, voter.setup().election().electionTimeout(), now);
  }

  private void fence(Phase.Revoked revoked) {
    String node = revoked.holder().node().name();
    try {
      HookResult result =
          program.run(
              List.of(node),
              Map.of(
                  "REGENT_OLD_PRIMARY", node, "REGENT_FENCING_TOKEN", revoked.token().toString()));
      if (result.succeeded()) {
        // Tell the leader that the old primary is fenced. The leader refuses the command if the old
        // primary's lease has expired meanwhile. That is harmless, because an expired lease also
        // lets the failover proceed.
        var _ =
            leader.apply(
                new Command.RecordFence(revoked.token(), "the fence program of " + program.self()));
      }
      history.accept(result);
    } catch (InterruptedException back) {
      history.accept(
          new HookResult(
              program.self(),
              program.hook(),
              false,
              "killed, because %s is reachable again".formatted(node)));
      Thread.currentThread().interrupt();
    }
  }
}
