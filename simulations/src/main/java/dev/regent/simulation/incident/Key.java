package dev.regent.simulation.incident;

/**
 * The parts of a ledger event that decide whether a recorded event and one from the simulator's
 * replay are the same.
 *
 * @param event the kind of event and its node, such as {@code primary-revoked a}
 * @param why the sentence that explains the event
 * @param counts whether {@code why} must match too, which is the case if this kind of event can
 *     have several different reasons
 */
record Key(String event, String why, boolean counts) {
  boolean isSame(Key other) {
    return event.equals(other.event) && (!(counts || other.counts) || why.equals(other.why));
  }
}
