package dev.regent.agent.engine.postgres.wal;

import java.nio.ByteBuffer;

/**
 * A page of WAL, which starts with a header.
 *
 * <p>Source: src/include/access/xlog_internal.h, in 13 to 19.
 */
record WalPage(long start, ByteBuffer bytes) {
  private static final int INFO = 2;
  private static final int ADDRESS = 8;
  private static final int REST = 16;
  private static final int CONTINUES = 0x0001;
  private static final int OVERWRITES = 0x0004;
  private static final int OVERWRITES_UNTIL_18 = 0x0008;

  /**
   * PostgreSQL 18's XLOG_PAGE_MAGIC. Each page begins with this number, which is higher in each
   * later version.
   */
  private static final int MAGIC_OF_18 = 0xD118;

  /** Returns whether the page is neither blank nor left over from a recycled segment. */
  boolean isInPlace() {
    return bytes.getLong(ADDRESS) == start;
  }

  /** Returns whether the page replaces the remainder of a record that a crash has cut off. */
  boolean overwrites() {
    boolean isAfter18 = Short.toUnsignedInt(bytes.getShort(0)) > MAGIC_OF_18;
    return (bytes.getShort(INFO) & (isAfter18 ? OVERWRITES : OVERWRITES_UNTIL_18)) != 0;
  }

  /** Returns the remaining length of a record that began on an earlier page, or else zero. */
  long rest() {
    return (bytes.getShort(INFO) & CONTINUES) == 0 ? 0 : lengthAt(start + REST);
  }

  /** Returns the length of the record that begins at this position. */
  long lengthAt(long position) {
    return Integer.toUnsignedLong(bytes.getInt((int) (position - start)));
  }
}
