package dev.regent.simulation.history;

/** An observation that no single order of appends explains. The text names the key and values. */
public sealed interface Anomaly {
  String text();

  /** An acknowledged append is missing at the end. */
  record Lost(String text) implements Anomaly {}

  /** A value appears twice, or appears although its append was refused or never attempted. */
  record Phantom(String text) implements Anomaly {}

  /** An append or a returned list contradicts the final order. */
  record Reordered(String text) implements Anomaly {}

  /** A returned list lacks an append that was acknowledged before the list was requested. */
  record Stale(String text) implements Anomaly {}
}
