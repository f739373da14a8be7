package dev.regent.simulation.search.state;

/** A row or a set of numbers on its way; not compared, and not changed. */
public final class IntRow {
  private final int[] all;

  public IntRow(int... all) {
    this.all = all;
  }

  public int[] all() {
    return all;
  }
}
