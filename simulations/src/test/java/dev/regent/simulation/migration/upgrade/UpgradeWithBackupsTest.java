package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.restore.RestoredCopy;
import dev.regent.protocol.NodeId;
import dev.regent.simulation.suite.RealisticDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades a cluster that has backups, and a setting that the new version has removed. */
@Tag("major-upgrade")
class UpgradeWithBackupsTest extends OnlineUpgradeDeployment {
  private static final int TO = Integer.getInteger("regent.to", 15);
  private static final String REMOVED = "vacuum_cleanup_index_scale_factor";

  private static final String CHANGING = "changing=written|scratch|large_id_seq";
  private static final String CHANGING_AT_SWITCH = CHANGING + "|readings";

  private Set<String> before = Set.of();
  private Set<String> beforeWithoutReadings = Set.of();
  private String moment = "";

  @Override
  protected void start(Path directory) throws IOException {
    require("pgbackrest", "pgbackrest");
    deploy(directory, 13, 1, A, B);
    makeReplicable();
    hosts.run(A, "regent switchover --target b");
    awaitRedundant();
    hosts.run(A, "regent settings set %s=0.2".formatted(REMOVED));
    hosts.run(
        A, "chmod 755 %s; install -d -o postgres %1$s/repository %1$s/second".formatted(directory));
    hosts.write(
        A,
        "options",
        "archive-async=y\nrepo1-bundle=y\nrepo1-cipher-pass=test\n"
            + "repo2-bundle=y\nrepo2-path=%s/second".formatted(directory));
    hosts.run(
        A,
        "regent backup setup --yes --options-file options --repository %s/repository"
            .formatted(directory));
    NodeId primary = awaitRedundant();
    RealisticDatabase live = RealisticDatabase.on(hosts, primary, "psql -X -U postgres");
    before = live.fingerprint(CHANGING);
    beforeWithoutReadings = live.fingerprint(CHANGING_AT_SWITCH);
    moment = query(primary, "SELECT to_json(clock_timestamp())");
  }

  @Test
  @Order(1)
  void eachVersionOfAnOnlineUpgradeIsBackedUpWhileItServes() {
    hosts.run(A, upgradeCommand(TO) + " --online --yes");
    for (String option : List.of("--switch", "--switch-back")) {
      switchKeepingValues(awaitRedundant(), option);
      hosts.await(A, "regent backup now");
      hosts.run(A, "regent backup test");
      assertThat(hosts.run(A, "regent backup list")).contains("full", "restorable from");
    }
    hosts.run(A, UPGRADE + "--abort");
    assertWhole(13);
    assertTheFirstMomentIsRestored();
    hosts.run(A, "regent restore --discard");
  }

  @Test
  @Order(2)
  void theRemovedSettingIsReportedAndDropped() {
    assertThat(hosts.run(A, upgradeCommand(TO) + " --yes 2>&1")).contains(REMOVED + " is dropped");
    assertWhole(TO);
    assertThat(hosts.run(A, "regent settings show")).doesNotContain(REMOVED);
  }

  @Test
  @Order(3)
  void theNewVersionIsBackedUpAndPassesTheRestoreTest() {
    hosts.await(A, "regent backup now");
    assertThat(hosts.run(A, "regent backup list")).contains("full", "restorable from");
    assertThat(hosts.run(A, "regent backup test 2>&1")).contains("pg_amcheck found no corruption");
  }

  @Test
  @Order(4)
  void theEarlierVersionsStayListedAndRestorable() {
    assertThat(hosts.run(A, "regent backup list"))
        .containsPattern(
            "(?s) 13\\s.* %1$d\\s.* 13\\s.* %1$d\\s+".formatted(TO)
                + "(restorable from[^\\n]*\\s+){4}second repository");
    assertTheFirstMomentIsRestored();
    assertRefused(
        hosts.attempt(A, "regent restore --accept --accept-data-loss --yes"),
        "cannot replace the live database");
    assertWhole(TO);
  }

  @Test
  @Order(5)
  void theListedEndOfEachEarlierVersionIsRestored() {
    List<String> ends =
        Pattern.compile("\"until\" *: *\"([^\"]+)")
            .matcher(hosts.run(A, "regent backup list --json"))
            .results()
            .map(match -> match.group(1))
            .distinct()
            .limit(3)
            .toList();

    assertThat(ends).hasSize(3);
    for (String end : ends) {
      hosts.run(A, "regent restore --discard");
      hosts.run(A, "regent restore --node b --to " + end);
      assertThat(copy().changesSince(beforeWithoutReadings, CHANGING_AT_SWITCH)).isEmpty();
    }
  }

  private void assertTheFirstMomentIsRestored() {
    hosts.run(A, "regent restore --node b --to " + moment);
    assertThat(hosts.run(A, psqlOnCopy() + " -Atc 'SHOW server_version'")).startsWith("13.");
    assertThat(copy().changesSince(before, CHANGING)).isEmpty();
  }

  private RealisticDatabase copy() {
    return RealisticDatabase.on(hosts, A, psqlOnCopy());
  }

  private String psqlOnCopy() {
    return "psql -X -U postgres -h %s -p %d"
        .formatted(hosts.address(B), port() + RestoredCopy.PORT_OFFSET);
  }
}
