package dev.regent.agent.engine.postgres.layout;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Verifies a page by the algorithm that PostgreSQL's on-disk format prescribes. */
public final class PageChecksum {
  /**
   * The initial values of the 32 partial sums. The page is read as rows of 32 words, with one sum
   * for each column.
   */
  private static final int[] SEEDS = {
    0x5B1F36E9, 0xB8525960, 0x02AB50AA, 0x1DE66D2A, 0x79FF467A, 0x9BB9F8A3, 0x217E7CD2, 0x83E13D2C,
    0xF8D4474F, 0xE39EB970, 0x42C6AE16, 0x993216FA, 0x7B093B5D, 0x98DAFF3C, 0xF718902A, 0x0B1C9CDB,
    0xE58F764B, 0x187636BC, 0x5D7B3BB1, 0xE73DE7DE, 0x92BEC979, 0xCCA6C0B2, 0x304A0979, 0x85AA43D4,
    0x783125BB, 0x6CA8EAA2, 0xE407EAC6, 0x4B5CFC3E, 0x9FBF8C76, 0x15CA20BE, 0xF2CA9FD3, 0x959BD756
  };

  private static final int PRIME = 16_777_619;
  private static final int CHECKSUM_AT = 8;
  private static final int UPPER_AT = 14;

  /** The page's words, followed by two rows of zeros. */
  private final int[] words;

  private final int[] sums = new int[SEEDS.length];

  public PageChecksum(int pageBytes) {
    this.words = new int[pageBytes / Integer.BYTES + 2 * SEEDS.length];
  }

  /**
   * Returns whether a page's checksum is correct. A page that was never initialized has no
   * checksum, and must consist of zeros.
   */
  public boolean isValid(ByteBuffer page, long block) {
    short stored = page.order(ByteOrder.nativeOrder()).getShort(CHECKSUM_AT);
    page.putShort(CHECKSUM_AT, (short) 0).asIntBuffer().get(words, 0, page.limit() / Integer.BYTES);
    page.putShort(CHECKSUM_AT, stored);
    return page.getShort(UPPER_AT) == 0
        ? stored == 0 && Arrays.stream(words).allMatch(word -> word == 0)
        : Short.toUnsignedInt(stored)
            == Integer.remainderUnsigned(hash() ^ (int) block, 65_535) + 1;
  }

  private int hash() {
    System.arraycopy(SEEDS, 0, sums, 0, sums.length);
    for (int row = 0; row < words.length; row += sums.length) {
      for (int column = 0; column < sums.length; column++) {
        int mixed = sums[column] ^ words[row + column];
        sums[column] = (mixed * PRIME) ^ (mixed >>> 17);
      }
    }
    int all = 0;
    for (int sum : sums) {
      all ^= sum;
    }
    return all;
  }
}
