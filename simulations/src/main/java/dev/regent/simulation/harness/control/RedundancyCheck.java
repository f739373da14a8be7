package dev.regent.simulation.harness.control;

import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Replication;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Checks that the cluster is redundant according to both Regent <em>and</em> PostgreSQL. Each
 * standby must receive on the primary's timeline, and must have flushed and replayed a position
 * that the primary reached after the check began. The state {@code streaming} alone proves nothing.
 */
public final class RedundancyCheck implements RedundancyWatch.Check {
  private final RunningCluster cluster;
  private String missing = "not looked yet";

  public RedundancyCheck(RunningCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public String missing() {
    return missing;
  }

  @Override
  public boolean holds() {
    Optional<ClusterStatus> status = cluster.status();
    if (status.isEmpty() || status.get().primary().isEmpty() || !status.get().redundant()) {
      missing =
          status
              .map(found -> "phase %s: %s".formatted(found.phase(), found.missing()))
              .orElse("no node answers with a majority");
      return false;
    }
    try {
      Scene scene = Scene.of(cluster);
      missing = Replication.missing(scene.primary(), scene.standbys(), cluster.superuser());
    } catch (SQLException | DrillFailed failed) {
      missing = "PostgreSQL: " + failed.getMessage();
    }
    return missing.isEmpty();
  }
}
