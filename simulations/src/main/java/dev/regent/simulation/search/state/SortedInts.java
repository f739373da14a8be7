package dev.regent.simulation.search.state;

import java.util.Arrays;

/**
 * Sorted sets of numbers, stored as arrays. A search uses them for the parts of a state that grow,
 * such as the messages that were sent.
 */
public final class SortedInts {
  private SortedInts() {}

  /** Returns the set with the given numbers added, or the same array if it has them all. */
  public static int[] with(int[] set, int... more) {
    int[] result = set;
    for (int number : more) {
      int at = Arrays.binarySearch(result, number);
      if (at < 0) {
        result = insert(result, -at - 1, number);
      }
    }
    return result;
  }

  private static int[] insert(int[] set, int at, int number) {
    int[] result = new int[set.length + 1];
    System.arraycopy(set, 0, result, 0, at);
    result[at] = number;
    System.arraycopy(set, at, result, at + 1, set.length - at);
    return result;
  }

  /** Returns a copy with one number changed. */
  public static int[] put(int[] row, int at, int number) {
    int[] result = row.clone();
    result[at] = number;
    return result;
  }
}
