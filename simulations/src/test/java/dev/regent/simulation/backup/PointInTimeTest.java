package dev.regent.simulation.backup;

import static dev.regent.simulation.backup.BackedUpCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code regent restore} on a real cluster. Each test continues where the previous one ended. */
@Tag("process")
@Tag("restore")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PointInTimeTest {
  private static final String COUNT = "SELECT count(*) FROM orders";

  private BackedUpCluster cluster;
  private RestoreClient client;
  private Path directory;
  private String twoRows;
  private String threeRows;
  private String deletion;
  private String replaced;
  private Set<String> contents;

  @BeforeAll
  void deleteRows(@TempDir Path temporary) throws IOException, SQLException {
    directory = temporary;
    cluster = BackedUpCluster.start(directory);
    client = new RestoreClient(cluster);
    client.databaseOn(cluster.primary()).build();
    cluster.run("CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)");
    twoRows = client.now();
    cluster.run("INSERT INTO orders VALUES (3)");
    cluster.run("SELECT pg_create_restore_point('it''s 100% fine')");
    contents = client.databaseOn(cluster.primary()).fingerprint();
    threeRows = client.now();
    deletion = cluster.value("WITH gone AS (DELETE FROM orders) SELECT txid_current()");
    cluster.run("INSERT INTO orders VALUES (4)");
  }

  @AfterAll
  void stop() throws IOException {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(1)
  void aCopyThatDoesNotFitOnTheDiskIsRefused() throws Exception {
    assumeTrue(PostgresBinaries.isRoot(), "mounting needs root");
    Path data = Scene.of(cluster.cluster()).standby().dataDirectory();
    Path volume = cluster.makeDirectory(data + ".regent_restore");
    Shell.run(List.of("mount", "-t", "tmpfs", "-o", "size=100m", "tmpfs", "" + volume));
    try {
      assertThat(refusal("--to", twoRows)).contains("the copy needs", "only 100 MB are free");
      assertThat(volume).isEmptyDirectory();
    } finally {
      Shell.run(List.of("umount", "--lazy", "" + volume));
    }
    discard();
  }

  @Test
  @Order(2)
  void badInputIsRefusedBeforeAnyFileIsRestored() throws Exception {
    assertThat(refusal("--to", "2025-01-31 14:05")).contains("a time with its zone");
    assertThat(refusal("--to", "2999-01-31 14:05+01")).contains("is in the future");
    assertThat(refusal("--to", "2020-01-31 14:05+01")).contains("before the end of the first");
    assertThat(refusal("--to", twoRows, "--node", "w")).contains("not a data node");
    assertThat(refusal("--to", twoRows, "--timeline", "99")).contains("no usable backup");
    assertThat(refusal("--to-name", "x".repeat(64))).contains("1 to 63 bytes");
    assertThat(refusal("--to", twoRows, "--discard")).contains("exactly one of");
    assertThat(refusal("--to", twoRows, "--tablespace-map", "cold=here")).contains("absolute path");
    assertThat(refusal("--accept")).contains("needs --accept-data-loss");
    assertThat(refusal("--accept", "--accept-data-loss")).contains("the restore has failed");
  }

  @Test
  @Order(3)
  void aRepositoryThatHasBeenReplacedIsRefused() throws Exception {
    assertThat(refusalWith(cluster.makeDirectory("unmounted")))
        .contains("check that it is mounted");
    assertThat(refusalWith(encrypted("foreign", cluster.passphrase())))
        .contains("belongs to another database cluster");
    assertThat(refusalWith(encrypted("encrypted", "unknown"))).contains("another passphrase");

    assertThat(client.siblings("regent_restore")).isEmpty();
    assertThat(cluster.value(COUNT)).isEqualTo("1");
  }

  private Path encrypted(String name, String passphrase) throws IOException {
    return cluster.foreignRepository(
        name,
        "PGBACKREST_REPO1_CIPHER_TYPE=aes-256-cbc",
        "PGBACKREST_REPO1_CIPHER_PASS=" + passphrase);
  }

  /** The first restore waits for the primary's archiver, which is frozen. */
  @Test
  @Order(4)
  void aSecondRestoreIsRefusedWhileTheFirstRuns() throws Exception {
    long archiver = cluster.freezeArchiver();
    try {
      assertThat(refusal("--to", "latest")).contains("the archive lacks the latest transactions");
      client.restore("--to", twoRows, "--no-wait");
      assertThat(refusal("--to", threeRows)).contains("is under way");
      assertThat(refusal("--accept", "--accept-data-loss")).contains("is under way");
    } finally {
      Signals.thaw(archiver);
    }
    Await.until(LIMIT, "the first one is ready", () -> client.status("stage").equals("ready"));
    assertThat(client.inCopy(COUNT)).isEqualTo("2");
    client.restore("--discard");
  }

  @Test
  @Order(5)
  void thePagesProcedureCopiesTheRowsBack() throws Exception {
    RestoreProcedure page = new RestoreProcedure(cluster, twoRows, threeRows);
    page.lookForTheRows();
    page.next();
    page.next();

    assertThat(cluster.value(COUNT)).isEqualTo("4");
    Await.until(LIMIT, "the copy is deleted", () -> client.siblings("regent_restore").isEmpty());
  }

  @Test
  @Order(6)
  void aTransactionOrANameBeforeTheNewestBackupIsFound() throws Exception {
    cluster.regent("backup", "now").succeeded();

    client.restore("--before-xid", deletion);
    assertThat(client.inCopy(COUNT)).isEqualTo("3");
    assertThat(refusal("--to", twoRows, "--node", cluster.primary().node().name()))
        .contains("is under way");
    client.restore("--to", "latest");
    assertThat(client.inCopy(COUNT)).isEqualTo("4");
    assertThat(refusal("--to-name", "unknown")).contains("did not reach the restore point");
    client.restore("--to-name", "it's 100% fine");
    assertThat(client.inCopy(COUNT)).isEqualTo("3");
  }

  @Test
  @Order(7)
  void theCopyCannotBeMadeWritable() throws Exception {
    assertThat(client.inCopy("SHOW archive_mode")).isEqualTo("off");
    assertThat(client.inCopy("SHOW max_logical_replication_workers")).isEqualTo("0");
    assertThatThrownBy(() -> client.inCopy("DELETE FROM orders RETURNING id"))
        .hasMessageContaining("read-only");
    String started = client.inCopy("SELECT pg_postmaster_start_time()");

    client.tryInCopy("SELECT pg_wal_replay_resume()");

    String again =
        "SELECT pg_postmaster_start_time() > '%s' AND pg_is_wal_replay_paused()".formatted(started);
    Await.until(
        LIMIT, "it is restored again", () -> client.tryInCopy(again).orElse("").equals("t"));
    assertThat(client.inCopy(COUNT)).isEqualTo("3");
  }

  @Test
  @Order(8)
  void theCopyFollowsTheCurrentAccessRules() throws Exception {
    client.restore("--to", threeRows);
    for (String method : List.of("trust", "reject")) {
      String rules =
          "host all analyst 127.0.0.0/8 %s\nhost all all 127.0.0.0/8 scram-sha-256\n"
              .formatted(method);
      cluster
          .regent("hba", "set", "" + Files.writeString(directory.resolve("rules"), rules))
          .succeeded();
      Await.until(LIMIT, method, () -> client.copyAdmits("analyst") == method.equals("trust"));
    }
  }

  @Test
  @Order(9)
  void thePagesProcedureAcceptsTheCopy() throws Exception {
    NodeId old = cluster.primary().node();
    cluster.regent("settings", "set", "work_mem=9MB").succeeded();
    RestoreProcedure page = new RestoreProcedure(cluster, twoRows, threeRows);
    page.lookForTheRows();
    page.skip(2);
    // Without the old WAL in pg_wal, the old primary can only be rewound from the archive.
    cluster.run("INSERT INTO orders VALUES (5)");
    replaced = client.now();
    client.removeOldWal();
    cluster.run("INSERT INTO orders VALUES (6)");

    assertThat(page.next()).contains("is the primary of the restored database");
    cluster.awaitRedundant();
    assertThat(page.next()).contains("redundant").doesNotContain("rewind failed");

    assertThat(page.remaining()).as("commands of the page that were not run").isEmpty();
    assertThat(cluster.primary().node()).isNotEqualTo(old);
    assertThat(client.everywhere("SELECT sum(id) FROM orders", "6")).isTrue();
    for (Server server : cluster.cluster().servers()) {
      assertThat(client.databaseOn(server).changesSince(contents)).isEmpty();
    }
    assertThat(cluster.value("SHOW work_mem")).isEqualTo("9MB");
    Await.until(LIMIT, "the old one is kept", () -> client.siblings("kept_restore_").size() == 1);
    Await.until(
        LIMIT,
        "a backup follows the restore",
        () -> cluster.regent("history").out().matches("(?s).*backup-finished.*restore-switch.*"));
  }

  @Test
  @Order(10)
  void bothHistoriesCanBeRestoredAfterwards() throws Exception {
    cluster.run("INSERT INTO orders VALUES (100)");
    client.restore("--to", client.now());
    assertThat(client.inCopy("SELECT sum(id) FROM orders")).isEqualTo("106");

    client.restore("--to", replaced);
    assertThat(client.inCopy("SELECT sum(id) FROM orders")).isEqualTo("15");
    String timeline = client.status("timeline");
    client.restore("--to", "latest", "--timeline", timeline);
    assertThat(client.inCopy("SELECT sum(id) FROM orders")).as("the last write").isEqualTo("21");
    discard();
  }

  /** The copy has replayed the lock that the statement took, but not its commit. */
  @Test
  @Order(11)
  void aTableCanBeReadJustBeforeItIsDropped() throws Exception {
    cluster.run("CREATE TABLE dropped AS SELECT 7 AS id");
    cluster.run("DROP TABLE dropped; CREATE TABLE culprit AS SELECT txid_current() AS xid");

    client.restore("--before-xid", cluster.value("SELECT xid FROM culprit"));

    assertThat(client.inCopy("SELECT count(*) FROM pg_locks WHERE mode ~ 'AccessEx'"))
        .isEqualTo("0");
    assertThat(client.inCopy("SELECT id FROM dropped")).isEqualTo("7");
    assertThat(client.inCopy("SELECT pg_is_in_recovery()")).isEqualTo("t");
    client.restore("--to", client.now());
    assertThat(client.inCopy("SELECT count(*) FROM culprit")).isEqualTo("1");
    discard();
  }

  @Test
  @Order(12)
  void aCopyOnThePrimaryKeepsOutOfItsTablespacesAndCanBeAccepted() throws Exception {
    String before = client.now();
    Server primary = cluster.primary();
    Path space = cluster.makeDirectory("space");
    // On one machine, a standby would share the tablespace's directory with the primary.
    client.killStandby();
    cluster.run("CREATE TABLESPACE space LOCATION '%s'".formatted(space));
    cluster.run("CREATE TABLE far TABLESPACE space AS SELECT 7 AS id");
    assertThat(refusal("--to", before)).contains("a tablespace was created after the backup");
    cluster.regent("backup", "now").succeeded();
    cluster.run("DROP TABLE far; SELECT pg_create_restore_point('far')");

    client.restore("--to-name", "far");
    assertThat(client.inCopy("SELECT id FROM far")).isEqualTo("7");
    Path spare = cluster.makeDirectory("spare");
    client.restore("--to-name", "far", "--tablespace-map", "space=" + spare);
    cluster.regent("restore", "--accept", "--accept-data-loss").succeeded();

    assertThat(cluster.primary()).isEqualTo(primary);
    Await.until(LIMIT, "it is tidy", () -> client.siblings("regent_restore").isEmpty());
    assertThat(cluster.value("SELECT id FROM far")).isEqualTo("7");
    assertThat(cluster.value("SELECT max(pg_tablespace_location(oid)) FROM pg_tablespace"))
        .startsWith(spare + "/");
  }

  @Test
  @Order(13)
  void aTargetInAGapIsRefused() throws Exception {
    Await.until(LIMIT, "no other backup runs", () -> cluster.regent("backup", "now").code() == 0);
    String segment =
        cluster.value("SELECT pg_walfile_name(pg_switch_wal()) FROM (SELECT txid_current()) t");
    cluster.run("INSERT INTO orders VALUES (200)");
    client.restore("--to", client.now());
    try (Stream<Path> files = Files.walk(cluster.repository().resolve("archive"))) {
      for (Path file : files.filter(it -> it.toString().contains(segment + "-")).toList()) {
        Files.delete(file);
      }
    }
    cluster.regent("restore", "--discard").succeeded();

    assertThat(refusal("--to", client.now())).contains("lacks the WAL segment " + segment);
    assertThat(refusal("--to", "latest")).contains("lacks the WAL segment " + segment);
  }

  private void discard() {
    client.restore("--discard");
    Await.until(LIMIT, "the copy is deleted", () -> client.siblings("regent_restore").isEmpty());
  }

  private String refusal(String... arguments) {
    return client.run(arguments).failed();
  }

  /** Returns the error of a restore while another directory is in the repository's place. */
  private String refusalWith(Path other) throws IOException {
    Path away = Files.move(cluster.repository(), directory.resolve("away"));
    Files.move(other, cluster.repository());
    try {
      return refusal("--to", twoRows);
    } finally {
      Files.move(cluster.repository(), other);
      Files.move(away, cluster.repository());
    }
  }
}
