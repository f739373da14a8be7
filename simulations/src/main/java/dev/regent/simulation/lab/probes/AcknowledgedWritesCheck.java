package dev.regent.simulation.lab.probes;

import dev.regent.simulation.harness.control.RunningCluster;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.DualWrites;
import dev.regent.simulation.harness.probes.Rows;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;

/** Compares what was acknowledged to clients with the cluster's rows, after the clients stop. */
public final class AcknowledgedWritesCheck {
  private static final Duration REPLAY_LIMIT = Duration.ofMinutes(1);

  private AcknowledgedWritesCheck() {}

  /**
   * Returns a sentence for each guarantee that was violated or could not be checked.
   *
   * @param commits the commits of writers that know which node accepted each row
   * @param others the commits of all other writers
   */
  public static List<String> broken(
      RunningCluster cluster, List<Commit> commits, List<Commit> others, AppendClients lists) {
    List<String> broken = new ArrayList<>();
    Duration dual = DualWrites.proven(commits);
    if (!dual.isZero()) {
      broken.add("two nodes acknowledged commits at once for " + dual.toMillis() + " ms");
    }
    AcknowledgedRows promised = new AcknowledgedRows();
    promised.add(commits);
    promised.add(others);
    try {
      Scene scene = Scene.of(cluster);
      Map<Integer, BitSet> rows = Rows.of(scene.primary(), cluster.client());
      int lost = promised.missingIn(rows);
      if (lost > 0) {
        broken.add(lost + " acknowledged rows are missing");
      }
      broken.addAll(lists.violations(scene));
      broken.addAll(differences(scene, rows));
    } catch (SQLException | DrillFailed failed) {
      broken.add("rows and lists could not be read: " + failed.getMessage());
    }
    return broken;
  }

  /**
   * Returns a sentence for each standby whose rows differ from the primary's.
   *
   * @param rows the primary's rows
   * @throws DrillFailed if a standby does not catch up
   */
  public static List<String> differences(Scene scene, Map<Integer, BitSet> rows)
      throws SQLException {
    List<String> found = new ArrayList<>();
    for (Server standby : scene.standbys()) {
      awaitReplayed(scene, standby);
      if (!Rows.of(standby, scene.cluster().client()).equals(rows)) {
        found.add("the rows on %s and %s differ".formatted(scene.primary().node(), standby.node()));
      }
    }
    return found;
  }

  private static void awaitReplayed(Scene scene, Server server) throws SQLException {
    try (Sql primary = scene.superuser(scene.primary());
        Sql standby = scene.superuser(server)) {
      Rows.awaitReplayed(primary, standby, REPLAY_LIMIT);
    }
  }
}
