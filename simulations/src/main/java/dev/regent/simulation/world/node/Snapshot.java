package dev.regent.simulation.world.node;

import dev.regent.controller.ledger.Replica;
import dev.regent.simulation.world.postgres.ByHand;

/**
 * A snapshot of a machine's volumes, to which each of them can go back.
 *
 * @param replica the ledger as the machine had it
 */
public record Snapshot(Node node, Replica replica, Runnable data, Runnable state) {
  static Snapshot of(Node node) {
    Runnable disk = node.disk().snapshot();
    Runnable store = node.store().snapshot();
    return new Snapshot(
        node,
        node.disk().recovered(),
        node.postgres().map(server -> new ByHand(server).snapshot()).orElse(() -> {}),
        () -> {
          disk.run();
          store.run();
        });
  }

  /** Ends PostgreSQL, and puts the data directory back. The daemon may keep running. */
  public void restoreData() {
    data.run();
  }

  /** Cuts the power, and puts the state directory back, including a witness's WAL. */
  public void restoreState() {
    node.powerOff();
    state.run();
    node.sim().probe().rolledBack(node.id());
  }
}
