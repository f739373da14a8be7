package dev.regent.protocol;

/**
 * A position in PostgreSQL's write-ahead log, as an unsigned 64-bit number.
 *
 * <p>The text form is {@code 16/B374D848}. See "pg_lsn Type" in the PostgreSQL manual.
 */
public record Lsn(long value) implements Comparable<Lsn> {
  public static final Lsn ZERO = new Lsn(0);

  /**
   * Parses PostgreSQL's text form.
   *
   * @throws IllegalArgumentException when the text is not {@code hex/hex}
   */
  public static Lsn parse(String text) {
    int slash = text.indexOf('/');
    if (slash <= 0 || slash == text.length() - 1) {
      throw new IllegalArgumentException("an LSN looks like 16/B374D848, got: " + text);
    }
    long high = Long.parseUnsignedLong(text.substring(0, slash), 16);
    long low = Long.parseUnsignedLong(text.substring(slash + 1), 16);
    return new Lsn((high << 32) | low);
  }

  /**
   * Returns the start of the WAL segment or other block that contains this position.
   *
   * @param blockBytes the size of a block, which must be a power of 2
   */
  public Lsn roundDown(long blockBytes) {
    return new Lsn(value & -blockBytes);
  }

  // Written by hand, because a record's generated equals is slow without the optimizing JIT
  // compiler, and commits that are relayed to the witness wait for this comparison.
  @Override
  public boolean equals(Object other) {
    return other instanceof Lsn that && value == that.value;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(value);
  }

  @Override
  public int compareTo(Lsn other) {
    return Long.compareUnsigned(value, other.value);
  }

  public boolean isAtLeast(Lsn other) {
    return compareTo(other) >= 0;
  }

  /** Returns the bytes from {@code earlier} to this position, negative if this one is behind. */
  public long bytesSince(Lsn earlier) {
    return value - earlier.value;
  }

  public static Lsn max(Lsn a, Lsn b) {
    return a.isAtLeast(b) ? a : b;
  }

  @Override
  public String toString() {
    return "%X/%X".formatted(value >>> 32, value & 0xFFFFFFFFL);
  }
}
