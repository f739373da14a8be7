package dev.regent.simulation.world.base;

/** Gives each row that clients write a unique number. */
public final class RowNumbers {
  private int last = -1;

  public int next() {
    last++;
    return last;
  }

  public int written() {
    return last + 1;
  }
}
