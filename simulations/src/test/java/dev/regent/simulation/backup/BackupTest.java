package dev.regent.simulation.backup;

import static dev.regent.simulation.backup.BackedUpCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.demo.Browser;
import dev.regent.simulation.demo.LocalPlans;
import dev.regent.simulation.harness.cluster.ClusterPlan;
import dev.regent.simulation.harness.cluster.DaemonCommand;
import dev.regent.simulation.harness.cluster.LocalCluster;
import dev.regent.simulation.harness.cluster.NodePlan;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.PostgresBinaries;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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

/** {@code regent backup} on a real cluster. Each test continues where the previous one ended. */
@Tag("process")
@Tag("backup")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BackupTest {
  private static final String PASSPHRASE = "a passphrase for this test";
  private static final NodeId WITNESS = new NodeId("w");

  private BackedUpCluster backedUp;
  private LocalCluster cluster;
  private Path directory;
  private String options;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    backedUp = BackedUpCluster.startWithoutBackups(directory);
    backedUp.realistic().build();
    cluster = backedUp.cluster();
    options = file("options", "repo1-cipher-pass=" + PASSPHRASE);
  }

  @AfterAll
  void stop() throws IOException {
    if (backedUp != null) {
      backedUp.close();
    }
  }

  @Test
  @Order(1)
  void aRepositoryThatCannotBeUsedIsRefusedBeforeAnythingChanges() throws Exception {
    assertThat(backedUp.regent("backup", "now").failed()).contains("regent backup setup");
    assertThat(refusal(directory.resolve("missing"))).contains("create or mount it");
    assertThat(directory.resolve("missing")).doesNotExist();
    assertThat(refusal(backedUp.primary().dataDirectory().resolve("base")))
        .contains("outside the data directory");

    Path closed = backedUp.makeDirectory("closed");
    Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("r-x------"));
    assertThat(refusal(closed)).contains("lacks a permission");

    String keys = BackedUpCluster.stoppedS3Server();
    assertThat(refusal("s3://backups", "--options-file", file("s3", keys)))
        .contains("cannot be reached");

    backedUp.run("ALTER SYSTEM SET archive_command = 'true'");
    assertThat(refusal(backedUp.repository())).contains("ALTER SYSTEM RESET");
    backedUp.run("ALTER SYSTEM RESET archive_command");

    assertThat(setup(backedUp.repository(), "--dry-run").succeeded()).contains("can be used");
    assertThat(backedUp.repository()).isEmptyDirectory();
    assertThat(backedUp.regent("history").succeeded()).doesNotContain("backup", "archive_mode");
    assertThat(files(cluster.plan().root())).noneMatch(file -> file.endsWith("repository.staged"));
  }

  @Test
  @Order(2)
  void aFullOrReadOnlyVolumeIsRefused() throws IOException {
    assumeTrue(PostgresBinaries.isRoot(), "mounting needs root");
    Path volume = backedUp.makeDirectory("volume");
    for (var mount : Map.of("size=1m", "is full", "size=100m,ro", "is read-only").entrySet()) {
      Shell.run(List.of("mount", "-t", "tmpfs", "-o", mount.getKey(), "tmpfs", "" + volume));
      try {
        assertThat(refusal(volume)).contains("the repository " + mount.getValue());
      } finally {
        Shell.run(List.of("umount", "" + volume));
      }
    }
  }

  @Test
  @Order(3)
  void setupTurnsArchivingOnAndTakesTheFirstBackup() throws Exception {
    backedUp.regent("settings", "set", "work_mem=7MB").succeeded();

    assertThat(setup(backedUp.repository(), "--options-file", options).succeeded())
        .contains("a can read and write", "b can read and write")
        .containsPattern("the backup \\S+F is complete");

    assertThat(backedUp.value("SHOW archive_timeout")).isEqualTo("1min");
    assertThat(backedUp.regent("backup", "list").succeeded())
        .containsPattern("F +full ")
        .contains("restorable from");
    awaitStatus("to the present");
    assertThat(metrics()).containsPattern("regent_backup_last_success_timestamp_seconds\\S+ [1-9]");
    assertThat(files(backedUp.repository()))
        .anyMatch(file -> file.endsWith("regent_cluster.json.zst"))
        .anyMatch(file -> file.endsWith("00000002.history"));
    assertThat(backedUp.primary().dataDirectory().resolve("regent_cluster.json"))
        .content()
        .contains("\"work_mem\":\"7MB\"")
        .doesNotContain("archive_");
  }

  @Test
  @Order(4)
  void anotherPassphraseAndAnotherClustersStanzaAreRefused() throws Exception {
    String other = file("other", "repo1-cipher-pass=something else");
    assertThat(refusal(backedUp.repository(), "--options-file", other))
        .contains("another passphrase");

    Path foreign = backedUp.foreignRepository("foreign");
    assertThat(refusal(foreign)).contains("belongs to another database cluster");
  }

  @Test
  @Order(5)
  void anExistingStanzaIsTakenOverWithItsBackups() {
    assertThat(setup(backedUp.repository(), "--options-file", options).succeeded())
        .contains("existing backups are kept: 1")
        .doesNotContain("restarting");

    assertThat(backedUp.regent("backup", "now").succeeded())
        .containsPattern("the backup \\S+F_\\S+I is complete");
  }

  /** The backup cannot end, because the primary's archiver is frozen. */
  @Test
  @Order(6)
  void aRunningBackupPassesToTheNextPrimaryAndLeavesNoGap() throws Exception {
    backedUp.awaitRedundant();
    Server old = backedUp.primary();
    backedUp.freezeArchiver();
    backedUp.switchWal();
    var waiting = CompletableFuture.supplyAsync(() -> backedUp.regent("backup", "now"));
    backedUp.awaitTrue("SELECT bool_or(application_name ~ 'pgBackRest') FROM pg_stat_activity");

    Signals.killNode(cluster, old.node());

    assertThat(waiting.join().succeeded()).contains("is complete");
    assertThat(backedUp.primary()).isNotEqualTo(old);
    assertThat(backedUp.regent("history").succeeded()).doesNotContain("backup-failed");
    Await.until(LIMIT, "one unbroken period", () -> periods() == 1);
    cluster.control(old.node()).release();
    backedUp.awaitRedundant();
  }

  @Test
  @Order(7)
  void aFormerPrimaryArchivesTheWalOfAnOutage() throws Exception {
    Server old = backedUp.primary();
    Server standby =
        cluster.servers().stream().filter(it -> !it.equals(old)).findAny().orElseThrow();
    // The standby keeps unarchived WAL up to this limit.
    backedUp
        .regent("settings", "set", "wal_keep_size=0", "max_slot_wal_keep_size=48MB")
        .succeeded();
    var before = Files.getPosixFilePermissions(backedUp.repository());
    Files.setPosixFilePermissions(
        backedUp.repository(), PosixFilePermissions.fromString("---------"));
    String only;
    try {
      only = backedUp.switchWal();
      for (int segment = 0; segment < 4; segment++) {
        backedUp.switchWal();
      }
      awaitRemoval(only, standby);
      backedUp.regent("switchover").succeeded();
      backedUp.awaitRedundant();
      awaitStatus("archive_command fails");
    } finally {
      Files.setPosixFilePermissions(backedUp.repository(), before);
      backedUp.regent("settings", "reset", "wal_keep_size", "max_slot_wal_keep_size").succeeded();
    }

    backedUp.switchWal();
    Await.until(LIMIT, "no backlog", () -> !backedUp.regent("status").out().contains("unarchived"));
    backedUp.awaitArchived();
    Await.until(
        LIMIT, "no gap", () -> !backedUp.regent("backup", "list").succeeded().contains("gap:"));
    assertThat(files(backedUp.repository())).anyMatch(file -> ("" + file).contains(only + "-"));
    assertThat(backedUp.regent("backup", "list").succeeded()).doesNotContain("the WAL segment");
    assertThat(periods()).isEqualTo(1);
  }

  @Test
  @Order(8)
  void theScheduleOrdersBackupsByItself() {
    backedUp.regent("backup", "setup", "--every", "1min", "--retention", "3d").succeeded();
    Await.until(
        LIMIT,
        "a scheduled backup",
        () -> backedUp.regent("history").out().contains("asked by the schedule"));
    Await.until(LIMIT, "its end", () -> !backedUp.regent("status").out().contains("is running"));

    assertThat(backedUp.regent("backup", "setup", "--every", "1d").succeeded())
        .contains("every 1d, a full one every 7d, and a retention of 3d");
    assertThat(backedUp.regent("history").succeeded()).doesNotContain("backup-failed");
  }

  @Test
  @Order(9)
  void aMissingSegmentIsReportedEverywhere(@TempDir Path profile) throws Exception {
    String lost = backedUp.switchWal();
    backedUp.awaitArchived();
    for (Path file : files(backedUp.repository())) {
      if (file.toString().contains("/" + lost + "-")) {
        Files.delete(file);
      }
    }

    assertThat(backedUp.regent("backup", "list").succeeded()).contains("the WAL segment " + lost);
    awaitStatus("problem: the archive lacks the WAL segment " + lost);
    Await.until(LIMIT, "a backup", () -> backedUp.regent("backup", "now").code() == 0);
    awaitStatus("to the present");
    assertThat(periods()).isEqualTo(2);
    assertThat(metrics()).containsPattern("regent_backup_archive_gaps\\S+ 1\n");
    if (Browser.isHere()) {
      try (Browser browser = Browser.open(profile, url("/ui/"))) {
        browser.await("#backups", "to the present can be restored");
        assertThat(browser.value("document.querySelector('.timeline .gap').title")).contains(lost);
        LocalPlans.takePictures(browser, "backups");
      }
    }
  }

  @Test
  @Order(10)
  void aFailedBackupSaysWhy() throws IOException {
    Path backups = backedUp.repository().resolve("backup/demo");
    var before = Files.getPosixFilePermissions(backups);
    Files.setPosixFilePermissions(backups, PosixFilePermissions.fromString("r-x------"));
    try {
      assertThat(backedUp.regent("backup", "now").failed()).contains("lacks a permission");
      awaitStatus("problem: the backup on %s failed".formatted(backedUp.primary().node()));
    } finally {
      Files.setPosixFilePermissions(backups, before);
    }
  }

  @Test
  @Order(11)
  void aSecondRepositoryIsCheckedFilledAndWatched() throws IOException {
    String text =
        "archive-async=y\nrepo1-cipher-pass=%s\nrepo2-bundle=y\nrepo2-path=%s/second"
            .formatted(PASSPHRASE, directory);
    String both = "--options-file=" + file("both", text);
    assertThat(refusal(backedUp.repository(), both)).contains("second repository", "mount it");
    Path second = backedUp.makeDirectory("second");
    setup(backedUp.repository(), both).succeeded();
    backedUp.regent("backup", "now").succeeded();
    assertThat(backedUp.regent("backup", "list").succeeded())
        .containsSubsequence("second repository " + second, " full ", "restorable from");
    Path away = Files.move(second, directory.resolve("away"));
    assertThat(backedUp.regent("backup", "list").failed()).contains("the second repository");
    awaitStatus("cannot read the second repository");
    Files.move(away, second);
  }

  @Test
  @Order(12)
  void aNodeThatIsAddedLaterGetsTheSecretsWhichReachNoLedgerOrLog() throws Exception {
    ClusterPlan plan = LocalPlans.withNewNode(cluster.plan());
    NodePlan added = plan.nodes().getLast();
    try (LocalCluster grown = new LocalCluster(plan, _ -> {})) {
      grown.startBeside(added.id(), DaemonCommand.own(Optional.empty()));
      for (String command : List.of("add-node", "switchover")) {
        var fields =
            Map.<String, Object>of(command.equals("add-node") ? "node" : "target", "" + added.id());
        Await.until(LIMIT, command, () -> grown.ask(WITNESS, command, fields).isAccepted());
      }
      awaitStatus(added.id() + " is the primary");

      assertThat(backedUp.regent("backup", "now").succeeded()).contains("is complete");

      assertThat(filesWith(PASSPHRASE))
          .contains(added.files().state().resolve("demo/repository"))
          .noneMatch(file -> file.startsWith(plan.node(WITNESS).files().directory()))
          .allMatch(file -> ("" + file.getFileName()).matches("repository.*|pgbackrest.conf"));
    }
  }

  private void awaitRemoval(String segment, Server standby) {
    Await.until(
        LIMIT,
        "the removal of " + segment,
        () -> {
          try (Sql sql = Sql.at(standby, cluster.superuser(), Sql.Patience.LONG)) {
            backedUp.run("CHECKPOINT");
            sql.run("CHECKPOINT");
            return sql.value(
                    "SELECT min(name) > '%s' FROM pg_ls_waldir() WHERE length(name) = 24"
                        .formatted(segment))
                .equals("t");
          } catch (SQLException failed) {
            throw new AssertionError(failed);
          }
        });
  }

  private BackedUpCluster.Ran setup(Object place, String... more) {
    return backedUp.regent(
        Stream.concat(Stream.of("backup", "setup", "--repository", "" + place), Stream.of(more))
            .toArray(String[]::new));
  }

  private String refusal(Object place, String... more) {
    String error = setup(place, more).failed();
    assertThat(error).startsWith("refused: ");
    return error;
  }

  private String file(String name, String content) throws IOException {
    return Files.writeString(directory.resolve(name), content).toString();
  }

  private long periods() {
    return backedUp
        .regent("backup", "list")
        .out()
        .lines()
        .filter(it -> it.startsWith("restorable"))
        .count();
  }

  private void awaitStatus(String text) {
    Await.holds(LIMIT, () -> backedUp.regent("status").out().contains(text));
    assertThat(backedUp.regent("status").out()).contains(text);
  }

  private String metrics() {
    URI url = cluster.plan().node(backedUp.primary().node()).http().resolve("/metrics");
    return Shell.run(List.of("curl", "-sf", "--noproxy", "*", url.toString()));
  }

  private URI url(String path) {
    return cluster.plan().node(WITNESS).http().resolve(path);
  }

  /** The nodes' files that contain a text. A file may vanish meanwhile, which grep reports as 2. */
  private List<Path> filesWith(String text) {
    String grep = "grep -rlsF -D skip -e \"$0\" \"$1\" || [ $? = 2 ]";
    return Shell.run("grep", List.of("sh", "-c", grep, text, "" + cluster.plan().root()), "", LIMIT)
        .lines()
        .map(Path::of)
        .toList();
  }

  private static List<Path> files(Path root) {
    return Shell.run(List.of("find", "" + root, "-ignore_readdir_race", "-type", "f"))
        .lines()
        .map(Path::of)
        .toList();
  }
}
