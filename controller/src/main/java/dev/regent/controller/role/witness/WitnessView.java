package dev.regent.controller.role.witness;

import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.view.StandbyHealth;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import dev.regent.protocol.state.WitnessChange;
import dev.regent.protocol.witness.RelayReport;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessWal;
import java.util.Optional;

/**
 * What the leader knows about a witness that keeps WAL. The primary's relay sends the WAL to the
 * witness, which keeps it in a store. A store has an ID, and the relay starts a new store when it
 * cannot continue the old one.
 */
public record WitnessView(RoleView view, WitnessWal witness) {

  public static Optional<WitnessView> of(RoleView view) {
    return view.state().witnessWal().map(witness -> new WitnessView(view, witness));
  }

  public NodeId node() {
    return witness.node();
  }

  /**
   * Returns whether the witness may enter S or stay in it. A drained witness may do so only in
   * protection mode, where commits would have to wait if no standby confirmed them (Z6).
   */
  public boolean isWanted() {
    boolean isSpared =
        view.state().isDrained(node()) && view.state().wantedMode() != ProtectionMode.PROTECTION;
    return witness.enabled()
        && view.wantedConfirmations() == 1
        && view.state().mayConfirm(node())
        && !isSpared;
  }

  /**
   * Returns the ID and position of the witness's store, if the store has caught up with the serving
   * primary.
   */
  public Optional<StoreMark> store() {
    return relay()
        .flatMap(RelayReport::store)
        .filter(store -> store.flushed().timeline().equals(view.serving().timeline()));
  }

  public boolean canConfirm() {
    return isWanted()
        && store().isPresent()
        && view.leaderMemory().health(node()).filter(StandbyHealth::isConfirming).isPresent();
  }

  /**
   * Returns whether PostgreSQL should wait for the witness even before it can confirm. In
   * protection mode, commits wait anyway while S is empty, and then end as soon as the relay has
   * caught up (N8).
   */
  public boolean isAwaited() {
    return isWanted() && WitnessChange.isAwaited(view.state(), witness);
  }

  /**
   * Returns whether the witness is in S, and the relay has filled a different store than the one
   * that the ledger records for it (N6).
   */
  public boolean hasNewStore() {
    return view.state().sync().contains(node())
        && store()
            .filter(store -> !witness.store().map(StoreMark::id).equals(Optional.of(store.id())))
            .isPresent();
  }

  public boolean standbysAre(RelayReport.Standbys state) {
    return relay().filter(report -> report.standbys() == state).isPresent();
  }

  /**
   * Returns whether the witness is in S and appears able to supply its WAL in a failover. This
   * affects no safety rule.
   */
  public boolean canAnswer() {
    return view.state().sync().contains(node())
        && (view.self().equals(node())
            || view.observations()
                .slot(node())
                .filter(heard -> heard.isWithin(view.election().electionTimeout(), view.now()))
                .isPresent());
  }

  /** Returns whether the report's node has yet to fetch the witness's WAL. */
  public static boolean isFetching(DatabaseState state, NodeReport report) {
    return WitnessOrders.fetches(state, report.session().node()) && !hasFetched(state, report);
  }

  /**
   * Returns whether the report's node has sealed the witness's store that the ledger records, so
   * that the store refuses WAL from the old primary, and has fetched that store's WAL (N5).
   */
  public static boolean hasFetched(DatabaseState state, NodeReport report) {
    return state
        .countedWitness()
        .flatMap(WitnessWal::store)
        .filter(
            store -> report.cut().flatMap(NodeReport.Cut::fetched).equals(Optional.of(store.id())))
        .isPresent();
  }

  private Optional<RelayReport> relay() {
    return view.state().phase() instanceof Phase.Primary primary
        ? view.fresh(primary.holder()).flatMap(NodeReport::relay)
        : Optional.empty();
  }
}
