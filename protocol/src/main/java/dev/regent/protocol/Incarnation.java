package dev.regent.protocol;

/**
 * Identifies one lifetime of a voter's journal. It is a random number that is drawn when the
 * journal is created (L6).
 */
public record Incarnation(long value) {
  private static final long FACTOR = 6_364_136_223_846_793_005L;

  /**
   * Derives a new incarnation for a node that starts its journal over, such as a removed voter that
   * is to vote again (M3). The result is as unlikely to match another incarnation as a random one
   * is.
   *
   * @param at the last ledger entry that the node accepted with this incarnation
   */
  public Incarnation next(Revision at) {
    return new Incarnation((value * FACTOR + at.term().number()) * FACTOR + at.index());
  }

  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
