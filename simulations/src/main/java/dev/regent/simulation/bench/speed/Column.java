package dev.regent.simulation.bench.speed;

/** The compared systems, in the order in which they are measured. */
public enum Column {
  CURRENT,
  PREVIOUS,
  PLAIN,
  PATRONI
}
