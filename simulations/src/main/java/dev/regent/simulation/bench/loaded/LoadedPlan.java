package dev.regent.simulation.bench.loaded;

import dev.regent.simulation.bench.contender.ComparedSystem;
import dev.regent.simulation.bench.contender.Level;
import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.contender.Replicated;
import dev.regent.simulation.harness.hosts.LabHosts;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;

/**
 * A series of faults under load.
 *
 * @param scale the scale of pgbench
 * @param seconds how long the cluster must have been redundant under load before the next fault is
 *     injected. Transactions are also counted for this long before and after each fault.
 * @param faults the faults of each run, in order
 */
public record LoadedPlan(int scale, int seconds, int runs, List<LoadedFault> faults) {
  public static final int SCALE = 300;
  public static final int SECONDS = 60;

  /**
   * The disk space for each unit of pgbench's scale: both servers hold the tables, and WAL of twice
   * the tables' size.
   */
  private static final long BYTES_PER_SCALE = 2 * 3 * 15_000_000L;

  public LoadedPlan {
    faults = List.copyOf(faults);
  }

  /** Returns a product with its default timings and the settings of a large server. */
  public static ComparedSystem system(Product product) {
    SortedMap<String, String> settings = LabHosts.serverSettings();
    settings.put("shared_buffers", "2GB");
    settings.put("max_wal_size", "8GB");
    if (product == Product.PATRONI) {
      // With Patroni's default of 128 MB, the WAL that a rewound server needs for its recovery is
      // often gone.
      settings.put("wal_keep_size", "4GB");
    }
    return new ComparedSystem(product, Level.DEFAULT, Replicated.SYNC, settings);
  }

  /**
   * Returns how long a system may need to become redundant, even if another series is running on
   * the same machine.
   */
  public Duration redundancyLimit() {
    return Duration.ofMinutes(3).plusSeconds(2L * scale);
  }

  /** Returns an estimate of the disk space that one system needs. */
  public long diskBytes() {
    return scale * BYTES_PER_SCALE;
  }
}
