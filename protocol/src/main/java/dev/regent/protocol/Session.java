package dev.regent.protocol;

import java.util.Comparator;

/**
 * One lifetime of a guard and of the server that it protects (H3).
 *
 * @param start a counter on the node's disk, which is higher for each later session
 * @param random distinguishes two sessions if the counter was lost with the disk
 */
public record Session(NodeId node, long start, long random) implements Comparable<Session> {
  private static final Comparator<Session> ORDER =
      Comparator.comparing(Session::node)
          .thenComparingLong(Session::start)
          .thenComparingLong(Session::random);

  @Override
  public int compareTo(Session other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return node + "#" + start;
  }
}
