package dev.regent.simulation.search.state;

/** Wraps an array of numbers that is passed around, but never compared or changed. */
public final class IntRow {
  private final int[] all;

  public IntRow(int... all) {
    this.all = all;
  }

  public int[] all() {
    return all;
  }
}
