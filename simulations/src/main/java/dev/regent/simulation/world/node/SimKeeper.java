package dev.regent.simulation.world.node;

import dev.regent.agent.guard.core.GuardEffect;
import dev.regent.agent.guard.core.GuardInput;
import dev.regent.agent.keeper.Keeper;
import dev.regent.agent.keeper.PermitMemory;
import dev.regent.controller.keeper.KeeperLink;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Round;
import dev.regent.protocol.permit.Permit;
import dev.regent.protocol.permit.PermitKey;
import dev.regent.protocol.permit.PermitStore;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.NodeClock;
import dev.regent.simulation.world.base.Sim;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A machine's keeper and the memory that it shares with its voter (G1). The memory lasts until the
 * machine loses power. The keeper answers while its guard, or a witness's daemon, is running.
 */
public final class SimKeeper {
  private static final int PORT = 7400;

  private final Sim sim;
  private final NodeId node;
  private final NodeClock clock;
  private final Optional<Function<NodeId, SimKeeper>> peers;
  private PermitStore store = PermitMemory.onHeap();
  private Keeper keeper = new Keeper(store);
  private Optional<Life> process = Optional.empty();
  private Runnable lastRequest = () -> {};

  /**
   * Creates a machine's keeper.
   *
   * @param peers looks up the keeper of any node; if it is empty, the voter has no keeper
   */
  public SimKeeper(
      Sim sim, NodeId node, NodeClock clock, Optional<Function<NodeId, SimKeeper>> peers) {
    this.sim = sim;
    this.node = node;
    this.clock = clock;
    this.peers = peers;
  }

  /** Returns the link to this keeper for a voter that has just started. */
  public KeeperLink link() {
    return peers.isEmpty()
        ? KeeperLink.NONE
        : new KeeperLink.Shared(store, new Endpoint(node.name(), PORT), sim.random()::next);
  }

  void runIn(Life life) {
    process = Optional.of(life);
    keeper = new Keeper(store);
  }

  void powerOff() {
    store = PermitMemory.onHeap();
  }

  /**
   * Sends one round of renewal requests from this machine's guard to the keepers, and passes each
   * acknowledgment back to the guard.
   */
  void send(GuardEffect.SendRound round, Consumer<GuardInput> guard) {
    for (Permit permit : round.permits()) {
      NodeId to = new NodeId(permit.keeper().host());
      Runnable ack = () -> guard.accept(new GuardInput.Acknowledged(permit.key(), round.round()));
      Runnable answer = () -> sim.network().send(to, node, ack);
      SimKeeper peer = peers.orElseThrow().apply(to);
      sim.network().send(node, to, () -> peer.receive(permit.key(), round.round(), answer));
    }
  }

  /** Delivers the last request again, as someone who has recorded it could. */
  public void replayLastRequest() {
    lastRequest.run();
  }

  private void receive(PermitKey key, Round round, Runnable answer) {
    lastRequest = () -> receive(key, round, answer);
    process.ifPresent(life ->
        life.run(() -> {
          if (keeper.extend(key, round, clock.now())) {
            sim.probe().extended(node, store.read().orElseThrow());
            answer.run();
          }
        }));
  }
}
