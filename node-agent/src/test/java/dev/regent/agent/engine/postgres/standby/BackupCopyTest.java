package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.NodeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copies that the user's own program makes, from a base backup and a WAL archive. */
@Tag("process")
class BackupCopyTest {
  @Test
  void aStandbyBeginsWithTheBackupAndTheArchive() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      Path archive = backedUp(cluster);
      TestNode b = cluster.get(1);
      b.copyBy(program(b, "cp -a %s/. $1".formatted(backup(cluster)), restoring(archive)));

      b.follow(cluster.get(0), Remedy.NONE);

      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("2");
      assertThat(b.settings.dataDirectory().resolve("of-the-backup")).exists();
      assertThat(b.observe().warnings().toString()).doesNotContain("copy-program");
    }
  }

  @Test
  void aStandbyBeginsWithPgBackRestByTheExample() throws Exception {
    assumeThat(Path.of("/usr/bin/pgbackrest")).as("Debian's package").isExecutable();
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      String pgbackrest = pgbackrest(cluster, a);
      a.must(new Job.Bootstrap());
      Files.writeString(
          a.settings.dataDirectory().resolve("postgresql.conf"),
          """
          archive_mode = on
          archive_command = '%s --stanza=orders archive-push %%p'
          """
              .formatted(pgbackrest),
          StandardOpenOption.APPEND);
      a.becomeFirstPrimary();
      a.insert(1);
      asOsUser(a, pgbackrest + " --stanza=orders stanza-create");
      asOsUser(a, pgbackrest + " --stanza=orders --type=full backup");
      a.insert(2);
      String example =
          Files.readString(Path.of("../config/examples/copies/pgbackrest"))
              .replace("pgbackrest --stanza", pgbackrest(cluster, b) + " --stanza");
      b.copyBy(program(b, example));

      b.follow(a, Remedy.NONE);

      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("2");
      assertThat(b.settings.dataDirectory().resolve("postgresql.auto.conf"))
          .content()
          .doesNotContain("archive-get");
      assertThat(b.settings.logFile()).content().contains("from archive");
      assertThat(b.observe().warnings().toString()).doesNotContain("copy-program");
    }
  }

  /** The command, with the configuration file that a node's machine has. */
  private static String pgbackrest(TestCluster cluster, TestNode node) throws IOException {
    Path home = cluster.get(0).root.resolve("pgbackrest");
    TestFiles.makeDirectory(home);
    return "pgbackrest --config="
        + Files.writeString(
            node.root.resolve("pgbackrest.conf"),
            """
            [global]
            repo1-path=%1$s/repo
            log-path=%1$s/log
            lock-path=%1$s/lock
            spool-path=%1$s/spool
            start-fast=y

            [orders]
            pg1-path=%2$s
            pg1-socket-path=%3$s
            pg1-port=%4$d
            """
                .formatted(
                    home,
                    node.settings.dataDirectory(),
                    node.settings.runDirectory(),
                    node.endpoint.port()));
  }

  private static void asOsUser(TestNode node, String command) throws JobFailed, IOException {
    ToolRunner helpers = new ToolRunner(node.settings, PostgresFiles.of("postgres"));
    helpers.run(Tool.other("backup"), List.of(command.split(" ", -1)), TestNode.LIMIT);
  }

  @Test
  void anyFailureOfTheProgramFallsBackToThePrimary() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      backedUp(cluster);
      TestNode b = cluster.get(1);
      String copy = "cp -a %s/. $1".formatted(backup(cluster));

      assertThat(warningAfter(cluster, "echo no repository >&2; exit 3"))
          .contains("ended with 3: no repository");
      assertThat(warningAfter(cluster, "true")).contains("it copied no database");
      assertThat(warningAfter(cluster, copy, "rm $1/backup_label")).contains("not a base backup");
      assertThat(warningAfter(cluster, copy)).contains("WAL from 0/").contains("is gone");
      assertThat(b.settings.dataDirectory().resolve("of-the-backup")).doesNotExist();
    }
  }

  @Test
  void aBackupWhoseArchiveLacksWalIsReplacedByACopy() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      backedUp(cluster);
      TestNode b = cluster.get(1);
      b.follow(cluster.get(0), Remedy.NONE);
      Files.createFile(b.settings.dataDirectory().resolve("of-before"));
      b.copyBy(
          program(b, "cp -a %s/. $1".formatted(backup(cluster)), restoring(Path.of("/nowhere"))));
      var follow = new Job.Follow(cluster.get(0).upstream(), Remedy.REWIND, true);

      b.must(new Job.Reinitialize(new Revision(new Term(1), 1), follow, Optional.empty()));

      assertThat(Layout.of(b.settings).sibling(DataDirectory.KEPT).resolve("of-before")).exists();
      assertThat(b.observe().warnings().toString()).contains("copy-program gave no usable backup");
      assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("2");
      assertThat(b.settings.dataDirectory().resolve("of-the-backup")).doesNotExist();
    }
  }

  @Test
  void theCopysProgressIsReported() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      backedUp(cluster);
      TestNode b = cluster.get(1);
      Path go = cluster.root.resolve("go");
      b.copyBy(
          program(
              b,
              "head -c 3000000 /dev/zero > $1/part",
              "until [ -e %s ]; do sleep 0.01; done".formatted(go),
              "exit 1"));
      var follow = new Job.Follow(cluster.get(0).upstream(), Remedy.NONE, true);
      AtomicReference<JobResult> result = new AtomicReference<>();
      Thread job = Thread.ofPlatform().start(() -> result.set(b.run(follow)));

      TestNode.await(
          () -> b.observe().copying().filter(one -> one.done() == 3_000_000).isPresent(), "3 MB");
      NodeReport.Copying seen = b.observe().copying().orElseThrow();
      assertThat(seen.percent()).isBetween(1, 50);
      assertThat(seen.timeLeft()).isPresent();

      Files.createFile(go);
      job.join();
      assertThat(result.get()).isInstanceOf(JobResult.Done.class);
      assertThat(b.observe().copying()).isEmpty();
    }
  }

  /** Reinitializes b with this script, and returns the resulting warning. */
  private static String warningAfter(TestCluster cluster, String... script) throws Exception {
    TestNode b = cluster.get(1);
    b.must(new Job.Kill());
    TestFiles.deleteTree(b.settings.dataDirectory());
    b.copyBy(program(b, script));
    b.follow(cluster.get(0), Remedy.NONE);
    assertThat(b.query("SELECT count(*) FROM rows")).isEqualTo("2");
    return b.observe().warnings().toString();
  }

  private static Path backup(TestCluster cluster) {
    return cluster.get(0).root.resolve("backup");
  }

  /**
   * Backs up a primary that has one row from before the backup and one from after it. The WAL of
   * the second row is no longer on the primary.
   */
  private static Path backedUp(TestCluster cluster) throws Exception {
    TestNode a = cluster.get(0);
    Path archive = ReservedTimelinesTest.archiving(a, "on");
    a.becomeFirstPrimary();
    a.insert(1);
    RestoreTest.backUp(a, backup(cluster));
    PostgresFiles.of("postgres").write(backup(cluster).resolve("of-the-backup"), "");
    a.insert(2);
    String last = a.query("SELECT pg_walfile_name(pg_switch_wal())");
    TestNode.await(() -> Files.exists(archive.resolve(last)), last + " in the archive");
    a.must(new Job.Checkpoint());
    try (Stream<Path> archived = Files.list(archive)) {
      for (Path file :
          archived.filter(one -> one.getFileName().toString().length() == 24).toList()) {
        Files.deleteIfExists(Layout.of(a.settings).wal().resolve(file.getFileName()));
      }
    }
    return archive;
  }

  private static String restoring(Path archive) {
    return "echo \"restore_command = 'cp %s/%%f %%p'\" >> $1/postgresql.auto.conf"
        .formatted(archive);
  }

  private static Path program(TestNode node, String... lines) throws IOException {
    Path program = node.root.resolve("copy-program");
    Files.writeString(program, "#!/bin/sh\nset -e\n" + String.join("\n", lines) + "\n");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwxr-xr-x"));
    return program;
  }
}
