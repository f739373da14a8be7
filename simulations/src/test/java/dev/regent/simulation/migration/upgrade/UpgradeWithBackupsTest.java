package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades a cluster that has backups, and a setting that the new version has removed. */
@Tag("major-upgrade")
class UpgradeWithBackupsTest extends OnlineUpgradeDeployment {
  private static final String REMOVED = "vacuum_cleanup_index_scale_factor";

  @Override
  protected void start(Path directory) throws IOException {
    require("pgbackrest", "pgbackrest");
    deploy(directory, 13, 1, A, B);
    makeReplicable();
    hosts.run(A, "regent switchover --target b");
    awaitRedundant();
    hosts.run(A, "regent settings set %s=0.2".formatted(REMOVED));
    hosts.run(A, "chmod 755 %s; install -d -o postgres %1$s/repository".formatted(directory));
    hosts.run(A, "regent backup setup --yes --repository %s/repository".formatted(directory));
    awaitRedundant();
  }

  @Test
  @Order(1)
  void eachVersionOfAnOnlineUpgradeIsBackedUpWhileItServes() {
    hosts.run(A, upgradeCommand(15) + " --online --yes");
    for (String option : List.of("--switch", "--switch-back")) {
      switchKeepingValues(awaitRedundant(), option);
      hosts.await(A, "regent backup now");
      hosts.run(A, "regent backup test");
      assertThat(hosts.run(A, "regent backup list")).contains("full", "restorable from");
    }
    hosts.run(A, UPGRADE + "--abort");
    assertWhole(13);
  }

  @Test
  @Order(2)
  void theRemovedSettingIsReportedAndDropped() {
    assertThat(hosts.run(A, upgradeCommand(15) + " --yes 2>&1")).contains(REMOVED + " is dropped");
    assertWhole(15);
    assertThat(hosts.run(A, "regent settings show")).doesNotContain(REMOVED);
  }

  @Test
  @Order(3)
  void theNewVersionIsBackedUpAndPassesTheRestoreTest() {
    hosts.await(A, "regent backup now");
    assertThat(hosts.run(A, "regent backup list")).contains("full", "restorable from");
    assertThat(hosts.run(A, "regent backup test 2>&1")).contains("pg_amcheck found no corruption");
  }
}
