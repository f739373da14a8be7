package dev.regent.simulation.history;

/**
 * A sign of inconsistency in a test in which clients append values to lists and read them. Each
 * list has a key. An anomaly is a result that could not occur if the appends had taken effect one
 * after another, in a single order. The text names the key and the values.
 */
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
