package dev.regent.protocol.state;

import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.witness.StoreMark;
import dev.regent.protocol.witness.WitnessWal;
import java.util.Optional;

/** Applies events to the record of a witness that keeps WAL. */
final class WitnessChange {
  private WitnessChange() {}

  static DatabaseState ordered(DatabaseState state, LedgerEvent.WitnessWalChanged event) {
    Optional<WitnessWal> before = state.witnessWal();
    return state.withWitnessWal(
        event
            .plan()
            .map(plan -> new WitnessWal(plan, true, before.flatMap(WitnessWal::store)))
            .or(() -> before.map(old -> new WitnessWal(old.plan(), false, old.store()))));
  }

  static DatabaseState naming(DatabaseState state, StoreMark store) {
    return state.withWitnessWal(
        state
            .witnessWal()
            .map(old -> new WitnessWal(old.plan(), old.enabled(), Optional.of(store))));
  }

  /**
   * Removes the record of a witness whose WAL store was disabled, or that is no longer a member, as
   * soon as no commit depends on it.
   */
  static DatabaseState tidied(DatabaseState state) {
    boolean isOver =
        state
            .witnessWal()
            .filter(witness -> !witness.enabled() || state.member(witness.node()).isEmpty())
            .filter(witness -> !state.countsOn(witness.node()))
            .isPresent();
    return isOver ? state.withWitnessWal(Optional.empty()) : state;
  }
}
