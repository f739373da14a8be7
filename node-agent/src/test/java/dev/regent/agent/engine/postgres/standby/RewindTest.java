package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("process")
class RewindTest {

  private static final long SIGINT_BIT = 1L << (Libc.SIGINT - 1);

  @Test
  @DisplayName(
      "S2, D1: a rewind that was interrupted before pg_rewind began is repeated without a copy")
  void aRewindThatWasBrokenOffInItsStopIsBegunAgain() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);
      a.must(new Job.Start());
      breakOffInTheStop(a, new Job.Follow(b.upstream(), Remedy.REWIND, true));
      assertThat(a.observe().directoryIntact()).isFalse();

      a.must(new Job.Start());
      assertThat(RejoinTest.rows(a)).isEqualTo("1,2");
      assertThat(a.observe().directoryIntact()).isFalse();

      a.follow(b, Remedy.REWIND);
      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
      assertThat(a.observe().directoryIntact()).isTrue();
      assertThat(a.root.resolve("data.regent_kept")).doesNotExist();
    }
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES)
  void aRewoundNodeBecomesConsistentAlthoughThePrimaryIsIdleAtTheStartOfASegment()
      throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);
      // These two would write one more record sooner or later.
      for (String type : List.of("background writer", "autovacuum launcher")) {
        Libc.kill(
            Long.parseLong(
                b.query(
                    "SELECT pid FROM pg_stat_activity WHERE backend_type = '%s'".formatted(type))),
            Libc.SIGSTOP);
      }
      try (Connection admin = b.admin()) {
        admin.createStatement().execute("VACUUM FREEZE");
        admin.createStatement().execute("CHECKPOINT; SELECT pg_switch_wal()");
      }

      a.follow(b, Remedy.REWIND);

      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
    }
  }

  @Test
  void aNodeWithEncryptedTablesTakesANewCopyInstead() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);
      Files.createDirectory(a.root.resolve("data/pg_tde"));

      a.follow(b, Remedy.REWIND);

      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
      assertThat(a.root.resolve("data.regent_kept")).exists();
    }
  }

  @Test
  void aHardenedNodeIsRewoundAndKeepsItsOwnFiles() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);
      try (Connection admin = b.admin()) {
        admin.createStatement().execute("REVOKE ALL ON DATABASE postgres FROM PUBLIC");
      }
      addOwnFiles(a);
      addOwnFiles(b);

      a.follow(b, Remedy.REWIND);
      assertThat(a.observe().warnings().toString()).doesNotContain("rewind-failed");
      assertThat(a.root.resolve("data.regent_kept")).doesNotExist();
      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
      assertOwnFiles(a);
    }
  }

  @Test
  void aNodeIsRewoundWhileClientsHaveAllUnreservedConnections() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);
      Job follow = new Job.Follow(b.upstream(), Remedy.REWIND, true);
      List<Connection> clients = new ArrayList<>();
      try {
        // Of the 20 connections, 3 are reserved for superusers.
        while (clients.size() < 17) {
          clients.add(b.client());
        }
        a.must(follow);
      } finally {
        for (Connection client : clients) {
          client.close();
        }
      }
      assertThat(a.observe().warnings().toString()).doesNotContain("rewind-failed");
      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
    }
  }

  @Test
  void aFailedRewindIsReportedAndTheCopyHasTheNodesOwnFiles() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);
      addOwnFiles(a);
      addOwnFiles(b);
      // pg_rewind fails on an entry that is a file on one node and a directory on the other.
      write(a, "clash/file", "");
      write(b, "clash", "");

      a.follow(b, Remedy.REWIND);
      assertThat(a.observe().warnings().toString()).contains("rewind-failed", "clash");
      assertThat(a.root.resolve("data.regent_kept")).isDirectory();
      assertOwnFiles(a);

      a.must(new Job.Kill());
      breakOffInPgRewind(a);
      a.follow(b, Remedy.REWIND);
      assertThat(RejoinTest.rows(a)).isEqualTo("1,3");
      assertOwnFiles(a);
    }
  }

  /** Leaves what pg_rewind leaves between emptying the files that it fetches and filling them. */
  private static void breakOffInPgRewind(TestNode node) throws IOException {
    DataDirectory directory =
        new DataDirectory(node.settings, Layout.of(node.settings), node.settings.files());
    new NodeFiles(directory).save();
    directory.markNotIntact("rewind");
    for (String file :
        List.of(".regent_owner", "global/pg_control", "postgresql.conf", "server.key")) {
      write(node, file, "");
    }
  }

  private static void addOwnFiles(TestNode node) throws IOException {
    Path data = node.settings.dataDirectory();
    TestFiles.chmod(write(node, "server.key", node.id.name()), "r--------");
    write(node, "tls/authority", node.id.name());
    Files.writeString(
        data.resolve("postgresql.conf"),
        "ssl_ca_file = 'tls/authority'\n",
        StandardOpenOption.APPEND);
    TestFiles.chmod(data.resolve("pg_ident.conf"), "r--------");
    Path outside = Files.writeString(node.root.resolve("certificate"), node.id.name());
    Files.createSymbolicLink(data.resolve("server.crt"), TestFiles.give(outside));
  }

  private static void assertOwnFiles(TestNode node) {
    Path data = node.settings.dataDirectory();
    for (String file : List.of("server.key", "server.crt", "tls/authority")) {
      assertThat(data.resolve(file)).hasContent(node.id.name());
    }
    assertThat(data.resolve("server.crt")).isSymbolicLink();
    assertThat(node.root.resolve("data.regent_node_files")).doesNotExist();
  }

  private static Path write(TestNode node, String name, String text) throws IOException {
    Path file = node.settings.dataDirectory().resolve(name);
    node.settings.files().makeParents(file);
    node.settings.files().write(file, text);
    return file;
  }

  /** A postmaster that is frozen ends no stop, and goes on with it afterwards. */
  private static void breakOffInTheStop(TestNode node, Job rewind) throws Exception {
    DataProcesses processes = new DataProcesses(Layout.of(node.settings));
    long postmaster = processes.postmaster().orElseThrow().pid();
    Libc.kill(postmaster, Libc.SIGSTOP);
    FutureTask<JobResult> job = new FutureTask<>(() -> node.run(rewind));
    Thread worker = Thread.ofVirtual().start(job);
    TestNode.await(() -> isAskedToStop(postmaster), "the stop began");
    worker.interrupt();
    StandbyTest.assertRefused(job.get(), "cancelled");
    Libc.kill(postmaster, Libc.SIGCONT);
    TestNode.await(() -> processes.left().isEmpty(), "stopped");
  }

  /** The signal waits for a process that is frozen. */
  private static boolean isAskedToStop(long pid) {
    try (Stream<String> lines = Files.lines(Path.of("/proc/" + pid + "/status"))) {
      return lines
          .filter(line -> line.startsWith("ShdPnd:"))
          .map(line -> line.substring("ShdPnd:".length()).strip())
          .anyMatch(mask -> (Long.parseUnsignedLong(mask, 16) & SIGINT_BIT) != 0);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
