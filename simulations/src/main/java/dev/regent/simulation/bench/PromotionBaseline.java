package dev.regent.simulation.bench;

import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.probes.UnmanagedPair;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** Measures how long PostgreSQL itself takes to promote a standby. */
final class PromotionBaseline {
  /**
   * These ports are free, because the calling thread is in the network namespace of a client's
   * host, where no other server runs.
   */
  private static final List<Integer> PORTS = List.of(5432, 5433);

  private PromotionBaseline() {}

  /** Measures a promotion on a temporary pair of unmanaged servers, in milliseconds. */
  static long millis(LabHosts stage) {
    try {
      ClusterFiles.claim(stage.place());
    } catch (IOException failed) {
      throw new DrillFailed("the floor cannot be measured: " + failed.getMessage(), failed);
    }
    try (UnmanagedPair pair =
        UnmanagedPair.start(stage.place().root().resolve("floor"), stage.programs(), PORTS)) {
      return pair.promotionFloor().toMillis();
    } catch (SQLException failed) {
      throw new DrillFailed("the floor cannot be measured: " + failed.getMessage(), failed);
    }
  }
}
