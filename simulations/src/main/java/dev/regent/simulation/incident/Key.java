package dev.regent.simulation.incident;

/**
 * Identifies a transition by its event, its node and its reason.
 *
 * @param event the event and its node, such as {@code primary-revoked a}
 * @param counts whether {@code why} must match too, because it names one of several reasons
 */
record Key(String event, String why, boolean counts) {
  boolean isSame(Key other) {
    return event.equals(other.event) && (!(counts || other.counts) || why.equals(other.why));
  }
}
