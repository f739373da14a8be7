package dev.regent.simulation.harness.probes;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * All rows whose commits the cluster has acknowledged to test clients so far. None of them may ever
 * be missing.
 */
public final class AcknowledgedRows {
  private final Map<Integer, BitSet> promised = new TreeMap<>();

  /** Records the rows of these commits as acknowledged. */
  public void add(List<Commit> commits) {
    for (Commit commit : commits) {
      promised
          .computeIfAbsent(commit.row().writer(), writer -> new BitSet())
          .set(commit.row().sequence());
    }
  }

  public int count() {
    return promised.values().stream().mapToInt(BitSet::cardinality).sum();
  }

  /**
   * Forgets the acknowledged rows that are not in {@code found}, after an operator has explicitly
   * accepted their loss.
   */
  public void forgetAllBut(Map<Integer, BitSet> found) {
    promised.forEach((writer, rows) -> rows.and(found.getOrDefault(writer, new BitSet())));
  }

  /** Returns how many acknowledged rows are not among the given rows. */
  public int missingIn(Map<Integer, BitSet> found) {
    int missing = 0;
    for (Map.Entry<Integer, BitSet> writer : promised.entrySet()) {
      BitSet lost = (BitSet) writer.getValue().clone();
      lost.andNot(found.getOrDefault(writer.getKey(), new BitSet()));
      missing += lost.cardinality();
    }
    return missing;
  }
}
