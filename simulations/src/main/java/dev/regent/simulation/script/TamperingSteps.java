package dev.regent.simulation.script;

import dev.regent.controller.ledger.Replica;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.node.Node;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The random faults that change WAL behind Regent's back. Each method performs a fault, and returns
 * its repair.
 */
record TamperingSteps(World world, SplitMix random, BiConsumer<StepVerb, String[]> steps) {
  Runnable strike(FaultKind fault, Node node) {
    Map<FaultKind, Function<Node, Runnable>> faults =
        Map.of(
            FaultKind.ROLLBACK, this::rollBack,
            FaultKind.PROMOTE_BY_HAND, this::promote,
            FaultKind.ARCHIVE, this::spoilArchive,
            FaultKind.STOP, this::stop);
    return Objects.requireNonNull(faults.get(fault)).apply(node);
  }

  /** Takes a snapshot of a machine, or rolls one or both of its volumes back to the last one. */
  private Runnable rollBack(Node node) {
    if (node.snapshot().isEmpty() || random.percent(25)) {
      // Snapshots of missing or half-written directories could leave no copy of the database.
      if (node.postgres().stream().allMatch(server -> server.facts().isIntact())) {
        act(StepVerb.TAKE_SNAPSHOT, node);
      }
      return () -> {};
    }
    boolean hasData = node.postgres().isPresent();
    if ((!hasData || random.percent(40)) && mayForget(node)) {
      act(StepVerb.ROLL_BACK_STATE, node);
    } else if (hasData && random.percent(70)) {
      act(StepVerb.POWER_OFF, node);
    }
    if (hasData && (node.isPowered() || random.percent(85))) {
      act(StepVerb.ROLL_BACK_DATA, node);
    }
    return () -> act(StepVerb.POWER_ON, node);
  }

  /**
   * Returns whether every other voter has all that this one would forget. No consensus protocol
   * survives a majority that forgets a promise together (L6). Nor can a voter outwait a lease if it
   * has forgotten the maximum TTL (V3).
   */
  private boolean mayForget(Node node) {
    Replica own = node.disk().recovered();
    Replica then = node.snapshot().orElseThrow().replica();
    return then.isVoter()
        && then.incarnation().equals(own.incarnation())
        && then.state().flatMap(DatabaseState::ttl).equals(own.state().flatMap(DatabaseState::ttl))
        && then.state().map(DatabaseState::voters).equals(own.state().map(DatabaseState::voters))
        && own.state().orElseThrow().voters().nodes().stream()
            .map(voter -> world.node(voter).disk().recovered())
            .allMatch(other ->
                other.isVoter()
                    && !own.promised().isAbove(other.promised())
                    && !own.acceptedRevision().isAbove(other.acceptedRevision()));
  }

  /**
   * Promotes a running server whose guard would notice that, or one whose machine has no Regent.
   */
  private Runnable promote(Node node) {
    if (node.postgres().isEmpty()) {
      return () -> {};
    }
    if (node.guard().isPresent() && random.percent(50)) {
      act(StepVerb.PROMOTE_BY_HAND, node);
      return () -> {};
    }
    String commits = random.percent(25) ? "0" : Long.toString(random.between(1, 500));
    steps.accept(StepVerb.SERVE_ALONE, new String[] {commits, node.id().name()});
    return () -> act(StepVerb.POWER_ON, node);
  }

  /** Makes the archive hang, or puts a foreign timeline into it. */
  private Runnable spoilArchive(Node node) {
    if (random.percent(50)) {
      act(StepVerb.FOREIGN_TIMELINE, node);
      return () -> {};
    }
    steps.accept(StepVerb.HANG_ARCHIVE, new String[0]);
    return () -> steps.accept(StepVerb.WAKE_ARCHIVE, new String[0]);
  }

  /** Pauses the cluster, or stops the servers of paused nodes and may start one by hand. */
  private Runnable stop(Node asked) {
    act(StepVerb.ASK_PAUSE, asked);
    world.nodes().stream()
        .filter(node -> node.postgres().isPresent() && node.disk().isPaused())
        .forEach(node -> act(StepVerb.STOP_POSTGRES, node));
    if (asked.postgres().isPresent() && asked.disk().isPaused() && random.percent(30)) {
      act(StepVerb.START_POSTGRES, asked);
    }
    return () -> act(StepVerb.ASK_RESUME, asked);
  }

  private void act(StepVerb verb, Node node) {
    steps.accept(verb, new String[] {node.id().name()});
  }
}
