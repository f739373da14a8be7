package dev.regent.protocol;

/**
 * Identifies one lifetime of a voter's journal. It is a random number that is drawn when the
 * journal is created (L6).
 */
public record Incarnation(long value) {
  private static final long FACTOR = 6_364_136_223_846_793_005L;

  /**
   * Derives the incarnation that succeeds this one at the given entry. The result is as unlikely to
   * match another incarnation as a random one is (M3).
   */
  public Incarnation next(Revision at) {
    return new Incarnation((value * FACTOR + at.term().number()) * FACTOR + at.index());
  }

  @Override
  public String toString() {
    return Long.toHexString(value);
  }
}
