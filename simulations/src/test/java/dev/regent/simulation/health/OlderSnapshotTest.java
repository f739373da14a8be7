package dev.regent.simulation.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary returns from an older snapshot, and starts before its standby (D4). */
@Tag("data-health")
class OlderSnapshotTest extends WatchedCluster {
  private static final String CODE = "primary-lost-wal";

  @Override
  protected void start(Path directory) throws IOException {
    boot(directory, A, B);
    startCluster("autovacuum = off");
    query(primary, "CREATE TABLE marks (name text)");
  }

  /** A server that is closed to clients still admits Regent's own role. */
  @Override
  public String psql(String sql) {
    return "PGPASSWORD=$(cat state/secrets/regent.password) "
        + super.psql(sql)
        + " -h 127.0.0.1 -U regent -d postgres";
  }

  @Test
  @Order(1)
  void theOperatorKeepsTheCommitsOfTheStandby() throws IOException {
    NodeId standby = rollBackPrimary("first");
    application.awaitWrites();
    query(primary, "INSERT INTO marks VALUES ('given up')");
    String command = "regent failover --target %s --accept-data-loss".formatted(standby);
    assertThat(webhook.await("began " + CODE).path("severity").asText()).isEqualTo("critical");
    Shell.Result check = hosts.attempt(W, "regent check");
    assertThat(check.code()).isEqualTo(2);
    assertThat(check.output()).contains("acknowledged commits may be missing");
    assertThat(hosts.attempt(W, "regent status").output().replaceAll("\\s+", " "))
        .contains(command, "regent reinit --node " + standby);

    hosts.run(W, command);
    awaitEverywhere("first");
    assertThat(primary).isEqualTo(standby);
  }

  @Test
  @Order(2)
  void inProtectionModeTheStandbyTakesOverWithEveryAcknowledgedRow() throws IOException {
    hosts.run(W, "regent set-mode --mode protection");
    application.acknowledged.clear();
    awaitHealthy();
    NodeId standby = rollBackPrimary("second");
    hosts.run(W, "regent failover --target %s --accept-data-loss".formatted(standby));
    awaitEverywhere("first,second");
    awaitHealthy();
  }

  @Test
  @Order(3)
  void theOperatorGoesOnWithThePrimary() throws IOException {
    NodeId standby = rollBackPrimary("third");
    hosts.run(W, "regent set-mode --mode availability");
    application.awaitWrites();
    assertThat(query(standby, "SELECT count(*) FROM marks WHERE name = 'third'")).isEqualTo("1");

    hosts.run(W, "regent reinit --node " + standby);
    awaitEverywhere("first,second");
    hosts.run(standby, "test -f data.regent_kept/PG_VERSION");
  }

  /** Commits a mark that the snapshot lacks, and returns the standby once it reports the loss. */
  private NodeId rollBackPrimary(String mark) throws IOException {
    NodeId standby = other(primary);
    query(primary, "CHECKPOINT");
    // The WAL is copied last, so it covers every page, as it does in a snapshot.
    hosts.run(
        primary, "cp -a data snapshot; cp -a data/pg_wal snapshot && rm snapshot/postmaster.pid");
    query(primary, "INSERT INTO marks VALUES ('%s')".formatted(mark));
    powerOff(standby);
    powerOff(primary);
    // A witness that remembered the standby's position would not let the primary start (S2).
    powerOff(W);
    hosts.powerOn(W);
    Path disk = hosts.disk(primary);
    Files.move(disk.resolve("data"), disk.resolve("before-" + mark));
    Files.move(disk.resolve("snapshot"), disk.resolve("data"));
    hosts.powerOn(primary);
    awaitValue(primary, "SELECT pg_is_in_recovery()", "f");
    awaitText("", "\"phase\" ?: ?\"primary\"");
    hosts.powerOn(standby);
    awaitText("", CODE);
    return standby;
  }

  private void powerOff(NodeId node) {
    Signals.kill(hosts.init(node).orElseThrow());
    Await.until(Launcher.WAIT_LIMIT, node + " is off", () -> hosts.init(node).isEmpty());
  }

  private void awaitEverywhere(String marks) {
    awaitText("", "\"alerts\" ?: ?\\[ ?]");
    primary = awaitRedundant();
    for (NodeId node : dataNodes) {
      awaitValue(node, "SELECT string_agg(name, ',' ORDER BY name) FROM marks", marks);
    }
  }
}
