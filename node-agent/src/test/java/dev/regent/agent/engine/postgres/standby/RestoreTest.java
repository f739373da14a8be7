package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A base backup and a WAL archive, restored as PostgreSQL's manual says. */
@Tag("process")
class RestoreTest {
  @Test
  void aRestoreHasEveryRowAcrossSkippedTimelines() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      lead(a, 2);
      Path backup = a.root.resolve("backup");
      backUp(a, backup);
      write(a, "CREATE TABLE rows (id int)");

      // Timelines 3 and 4 were reserved for nodes that died before they used them.
      a.guard.kill(false);
      lead(a, 5);
      write(a, "INSERT INTO rows SELECT generate_series(1, 7)");
      String last = a.query("SELECT pg_walfile_name(pg_switch_wal())");
      TestNode.await(() -> Files.exists(archive.resolve(last)), last + " in the archive");

      assertThat(restored(a, backup, archive)).isEqualTo("false 7");
    }
  }

  @Test
  void hasEveryRowAlsoWhereAPrimaryDiedBeforeItArchivedThem() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      lead(a, 2);
      b.follow(a, Remedy.NONE);
      Path backup = a.root.resolve("backup");
      backUp(a, backup);
      write(a, "CREATE TABLE rows (id int)");
      String known = a.query("SELECT pg_walfile_name(pg_switch_wal())");
      TestNode.await(() -> notedBy(b).equals(known), known + " noted by the standby");

      Path outOfReach = archive.resolveSibling("out-of-reach");
      Files.move(archive, outOfReach);
      for (int row = 1; row <= 3; row++) {
        write(a, "INSERT INTO rows VALUES (" + row + ")");
        a.query("SELECT pg_switch_wal()");
      }
      Lsn written = Lsn.parse(a.query("SELECT pg_current_wal_flush_lsn()"));
      b.await(view -> view.flushed().lsn().isAtLeast(written));
      a.guard.kill(false);
      Files.move(outOfReach, archive);

      b.cut();
      lead(b, 3);
      write(b, "INSERT INTO rows VALUES (4)");
      String last = b.query("SELECT pg_walfile_name(pg_switch_wal())");
      b.await(view -> Files.exists(archive.resolve(last)) && notedBy(b).isEmpty());
      b.await(view -> Files.notExists(Layout.of(b.settings).unarchivedNote()));

      assertThat(restored(a, backup, archive)).isEqualTo("false 4");
    }
  }

  @Test
  void aSlowArchiverLeavesTheLastSegmentOfASwitchoverToTheNewPrimary() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      lead(a, 2);
      b.follow(a, Remedy.NONE);
      Path backup = a.root.resolve("backup");
      backUp(a, backup);
      write(a, "CREATE TABLE rows AS SELECT 1 AS id");
      a.query("SELECT pg_stat_reset_shared('archiver')");
      TestNode.await(() -> !notedBy(b).isEmpty(), "a note, although no segment counts as archived");
      write(a, "ALTER SYSTEM SET archive_command = 'sleep 1; cp %%p %s/%%f'".formatted(archive));
      a.must(new Job.Reload(a.next()));

      Lsn end =
          a.must(new Job.StopForSwitchover(b.id, TestNode.LIMIT, false), JobResult.Stopped.class)
              .shutdownCheckpointEnd();

      String last = "%08X%016X".formatted(2, (end.value() >> 24) - 1);
      assertThat(archive.resolve(last)).doesNotExist();
      b.cut();
      lead(b, 3);
      write(b, "INSERT INTO rows VALUES (2)");
      String next = b.query("SELECT pg_walfile_name(pg_switch_wal())");
      b.await(view -> Files.exists(archive.resolve(next)) && Files.exists(archive.resolve(last)));
      assertThat(restored(a, backup, archive)).isEqualTo("false 2");
    }
  }

  static String notedBy(TestNode standby) {
    try {
      standby.observe();
      return TestFiles.OWN.read(Layout.of(standby.settings).archivedNote()).orElse("").strip();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /** Restores the backup, and returns its recovery state and its rows. */
  static String restored(TestNode node, Path backup, Path archive) throws Exception {
    return whileRestored(node, backup, archive, () -> {});
  }

  /** Like {@link #restored}, and does more work before the restored server stops. */
  static String whileRestored(TestNode node, Path backup, Path archive, Runnable work)
      throws Exception {
    Files.createFile(backup.resolve("recovery.signal"));
    Files.write(
        backup.resolve("postgresql.conf"),
        List.of(
            "restore_command = 'cp %s/%%f %%p'".formatted(archive),
            "recovery_target_action = promote",
            "archive_mode = off",
            "listen_addresses = ''",
            "port = " + node.endpoint.port(),
            "unix_socket_directories = '%s'".formatted(backup)),
        StandardOpenOption.APPEND);
    String log = node.root.resolve("restored.log").toString();
    run(node, "pg_ctl", "-D", backup.toString(), "-w", "-l", log, "start");
    try {
      String rows = "SELECT pg_is_in_recovery() || ' ' || count(*) FROM public.rows";
      String[] seen = {""};
      TestNode.await(
          () -> {
            seen[0] = ask(node, backup, rows);
            return seen[0].startsWith("f");
          },
          "the end of the recovery, see " + log);
      work.run();
      return seen[0];
    } finally {
      run(node, "pg_ctl", "-D", backup.toString(), "-m", "immediate", "stop");
    }
  }

  static String ask(TestNode node, Path backup, String sql) {
    try {
      return run(node, "psql", "-XAt", "-h", backup.toString(), "-U", "postgres", "-c", sql)
          .strip();
    } catch (JobFailed | IOException notYet) {
      return "";
    }
  }

  static void lead(TestNode node, int timeline) {
    node.must(new Job.Start());
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  static void write(TestNode node, String sql) throws Exception {
    try (Connection admin = node.admin()) {
      admin.createStatement().execute(sql);
    }
  }

  static void backUp(TestNode node, Path backup) throws JobFailed, IOException {
    String socket = node.settings.runDirectory().toString();
    run(node, "pg_basebackup", "-D", backup.toString(), "-cfast", "-Upostgres", "-h", socket);
  }

  /** Runs a program as PostgreSQL's user. */
  static String run(TestNode node, String program, String... arguments)
      throws JobFailed, IOException {
    List<String> command = new ArrayList<>(List.of(node.settings.program(program)));
    command.addAll(List.of(arguments));
    if (!program.equals("pg_ctl")) {
      command.addAll(List.of("-p", Integer.toString(node.endpoint.port())));
    }
    return new ToolRunner(node.settings, PostgresFiles.of("postgres"))
        .run(Tool.other(program), command, TestNode.LIMIT);
  }
}
