package dev.regent.controller.role.witness;

import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.WitnessOrder;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.witness.WitnessWal;
import java.util.List;
import java.util.Optional;

/**
 * Derives from the ledger's committed state whether a data node sends WAL to the witness or fetches
 * WAL from it.
 */
public final class WitnessOrders {
  private WitnessOrders() {}

  public static Optional<WitnessOrder> of(DatabaseState state, NodeId node) {
    return state
        .witnessWal()
        .filter(_ -> state.member(node).isPresent())
        .map(witness -> order(state, witness, node));
  }

  /**
   * Returns whether the node relays, that is, sends its WAL to the witness. A primary does so only
   * after its promotion is committed (N7). It continues during a pause, because PostgreSQL keeps
   * waiting for its synchronous standbys then.
   */
  private static boolean relays(DatabaseState state, NodeId node) {
    boolean serves =
        switch (state.phase()) {
          case Phase.Primary _, Phase.SwitchingOver _, Phase.Paused _, Phase.Resuming _ -> true;
          case Phase.Granted _,
              Phase.Revoked _,
              Phase.Vacant _,
              Phase.Bootstrapping _,
              Phase.Standby _ ->
              false;
        };
    return serves
        && state.isLastPromoted(node)
        && (state.mode().isSynchronous() || state.wantedMode().isSynchronous());
  }

  /**
   * Returns whether the node fetches the witness's WAL now, during a failover (N5). It does so even
   * if an operator has forced the failover with {@code --accept-data-loss}, so that no more is lost
   * than necessary.
   */
  public static boolean fetches(DatabaseState state, NodeId node) {
    return state.phase() instanceof Phase.Revoked revoked
        && !state.isSwitchingToRestore()
        && state.upgradeIn(Upgrade.Stage.SWITCHING).isEmpty()
        && (wouldFetch(state, node)
            || (revoked.acceptDataLoss() && revoked.prefers(node) && mayLackWal(state, node)));
  }

  /** Returns whether the node needs the witness's WAL to become a candidate in a failover. */
  public static boolean wouldFetch(DatabaseState state, NodeId node) {
    return mayLackWal(state, node)
        && (state.sync().contains(node) || (state.tags(node).mayLead() && !state.isLeaving(node)));
  }

  private static boolean mayLackWal(DatabaseState state, NodeId node) {
    return state.countedWitness().isPresent() && !state.isLastPromoted(node);
  }

  private static WitnessOrder order(DatabaseState state, WitnessWal witness, NodeId node) {
    List<NodeId> synchronous =
        state.sync().members().stream().filter(member -> !state.keepsWal(member)).toList();
    List<NodeId> successors =
        state.members().orElseThrow().stream()
            .filter(member -> member.copy().isPresent() && !member.leaving())
            .map(Member::node)
            .filter(other -> !other.equals(node))
            .filter(other -> state.tags(other).mayLead() || state.tags(other).maintenance())
            .toList();
    return new WitnessOrder(
        witness.plan(),
        state.member(witness.node()).orElseThrow().cluster().host(),
        state
            .countedWitness()
            .flatMap(WitnessWal::store)
            .filter(_ -> relays(state, node) || fetches(state, node)),
        state.lastPromoted().filter(_ -> relays(state, node)),
        synchronous,
        synchronous.isEmpty() ? successors : synchronous,
        witness.formerWriter().filter(_ -> relays(state, node)));
  }
}
