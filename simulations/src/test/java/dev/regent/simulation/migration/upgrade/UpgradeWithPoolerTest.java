package dev.regent.simulation.migration.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades a secured cluster whose clients use the managed pooler. */
@Tag("major-upgrade")
class UpgradeWithPoolerTest extends OnlineUpgradeDeployment {
  private static final String LOGIN =
      "'host=192.0.2.11,192.0.2.12 port=6432 user=app password=secret dbname=postgres'";

  /** These machines have a PgBouncer that is new enough. */
  @Override
  void bootHosts(Path directory, NodeId... nodes) throws IOException {
    bootWithPatroni(directory);
  }

  @Override
  protected void start(Path directory) throws IOException {
    deploy(directory, 17, 1, A, B);
    makeReplicable();

    query(
        A,
        "CREATE ROLE app LOGIN PASSWORD 'secret'; CREATE TABLE pooled (id int);"
            + " ALTER TABLE pooled REPLICA IDENTITY FULL;"
            + " GRANT ALL ON pooled TO app");
    rememberContents();
    hosts.run(
        A,
        "cat >rules; regent hba set rules",
        "local all all trust\nhost all app 192.0.2.0/24 scram-sha-256\n");
    hosts.run(A, "regent switchover --target b");
    hosts.await(A, "regent pooler enable --accept-outdated");
    hosts.awaitOutput(A, "regent status", "b is the primary, redundant");
    hosts.write(CLIENT, "load.sql", "INSERT INTO pooled VALUES (0)");
    hosts.start(CLIENT, "load", "pgbench -n -c 4 -R 50 -T 9999 -f load.sql " + LOGIN);
    awaitLoad();
  }

  @Test
  @Order(1)
  void thePoolersClientsSeeNoErrorInASwitchAndBack() {
    hosts.run(A, upgradeCommand(NEWEST) + " --online --yes");
    for (String option : List.of("--switch", "--switch-back")) {
      hosts.run(A, UPGRADE + option);
      awaitLoad();
    }
    assertThat(hosts.run(A, UPGRADE + "--abort")).contains("stays on PostgreSQL 17");
    assertThat(hosts.run(CLIENT, "cat load.log")).doesNotContain("error");
    assertNothingIsLeft();
  }

  @Test
  @Order(2)
  void thePoolersClientsSeeNoErrorWhenAnUpgradeInPlaceIsAborted() {
    hosts.run(A, upgradeCommand(NEWEST) + " --yes --no-wait && " + UPGRADE + "--abort");
    hosts.awaitOutput(A, "regent status", "is the primary, redundant");
    awaitLoad();
    assertThat(hosts.run(CLIENT, "cat load.log")).doesNotContain("error");
    assertThat(dataNodes).map(this::version).containsOnly(17);
  }

  @Test
  @Order(3)
  void thePoolersClientsWaitAndSeeNoError() {
    System.out.println(hosts.run(A, upgradeCommand(NEWEST) + " --yes 2>&1"));
    assertThat(hosts.run(CLIENT, "cat load.log")).doesNotContain("error");
    awaitLoad();
    assertThat(hosts.run(CLIENT, "cat load.log")).doesNotContain("error");
    assertThat(dataNodes).map(this::version).containsOnly(NEWEST);
    dataNodes.forEach(this::assertSameContents);
    assertThat(hosts.run(CLIENT, "psql -Xc '\\echo :SERVER_VERSION_NUM' " + LOGIN))
        .startsWith(Integer.toString(NEWEST));
  }

  private void awaitLoad() {
    String count = query(B, "SELECT count(*) FROM pooled");
    awaitValue(B, "SELECT count(*) > %s + 50 FROM pooled".formatted(count), "t");
  }
}
