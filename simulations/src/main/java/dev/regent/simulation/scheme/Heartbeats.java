package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import java.util.BitSet;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The table {@code sr_delay} of {@link KeepalivedNotifyModel}. The primary's check writes its wall
 * clock time into the one row, and a standby sees the last value that was replicated.
 */
final class Heartbeats {
  private final SchemeCluster cluster;
  private final long window;
  private final BitSet rows = new BitSet();
  private final SortedMap<Integer, Long> times = new TreeMap<>();

  /** Creates the table, in which a row counts as fresh for {@code window} nanoseconds. */
  Heartbeats(SchemeCluster cluster, long window) {
    this.cluster = cluster;
    this.window = window;
  }

  /** Models {@code update sr_delay set sr_date = now()}. */
  void write(SchemeHost primary) {
    int row = cluster.clients().writeUnasked(primary);
    rows.set(row);
    times.put(row, primary.clock());
  }

  /** Returns whether {@code now() - sr_date < interval '60'} by this node's wall clock. */
  boolean isFresh(SchemeHost host) {
    int row = host.database().log().lastOf(rows);
    long written = times.getOrDefault(row, 0L);
    return host.clock() - written < window;
  }
}
