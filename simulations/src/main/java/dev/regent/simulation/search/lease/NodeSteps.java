package dev.regent.simulation.search.lease;

import dev.regent.protocol.Invariants;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.search.model.DecisionFunctions;
import dev.regent.simulation.search.model.SentMessage;
import dev.regent.simulation.search.state.IntRow;
import dev.regent.simulation.search.state.Interner;
import dev.regent.simulation.search.state.SortedInts;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Computes and caches the steps of data nodes, as {@link VoterSteps} does for voters. Each state of
 * a node, each action and each message is represented by a number.
 */
final class NodeSteps {
  /**
   * The result of one action.
   *
   * @param next the number of the node's state after the action
   * @param requests the lease requests that the node sent
   * @param releases the lease releases that the node sent
   */
  record Step(int next, IntRow requests, IntRow releases, Optional<String> broken) {}

  private record Timed(NodeAction act, MonotonicTime now) {}

  private final DecisionFunctions core;
  private final Interner<SentMessage> posts;
  private final Interner<DataNodeState> nodes = new Interner<>();
  private final Interner<Timed> acts = new Interner<>();
  private final Map<Long, Step> known = new HashMap<>();

  NodeSteps(DecisionFunctions core, Interner<SentMessage> posts) {
    this.core = core;
    this.posts = posts;
  }

  DataNodeState node(int number) {
    return nodes.value(number);
  }

  int of(DataNodeState node) {
    return nodes.of(node);
  }

  /** Returns the number that identifies an action at a given time for {@link #step}. */
  int act(NodeAction act, MonotonicTime now) {
    return acts.of(new Timed(act, now));
  }

  Step step(int node, int act) {
    long key = (long) node << Integer.SIZE | act;
    Step step = known.get(key);
    if (step == null) {
      step = take(node, acts.value(act));
      known.put(key, step);
    }
    return step;
  }

  private Step take(int node, Timed timed) {
    NodeTurn turn = new NodeTurn(core, nodes.value(node), timed.now());
    try {
      turn.take(timed.act());
    } catch (Invariants.InvariantViolation found) {
      return new Step(
          node, new IntRow(), new IntRow(), Optional.of(String.valueOf(found.getMessage())));
    }
    int[] requests = new int[0];
    int[] releases = new int[0];
    for (SentMessage post : turn.sent()) {
      if (post.message() instanceof Message.LeaseRequest) {
        requests = SortedInts.with(requests, posts.of(post));
      } else if (post.message() instanceof Message.Release) {
        releases = SortedInts.with(releases, posts.of(post));
      }
    }
    return new Step(
        nodes.of(turn.after()), new IntRow(requests), new IntRow(releases), Optional.empty());
  }
}
