package dev.regent.simulation.bench;

import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.hosts.LabHosts;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.probes.UnmanagedPair;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;

/** What PostgreSQL itself takes to promote a standby. */
final class PromotionBaseline {
  /** Nobody else is on the host of this thread. */
  private static final List<Integer> PORTS = List.of(5432, 5433);

  private PromotionBaseline() {}

  /** On a pair of bare servers, which exists for this only; in milliseconds. */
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
