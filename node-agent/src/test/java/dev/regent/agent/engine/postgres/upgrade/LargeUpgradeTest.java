package dev.regent.agent.engine.postgres.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.RealisticDatabase;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.upgrade.online.CopiedNode;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.controller.os.ChildJvm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Upgrades a large cluster in a JVM with half of the daemon's heap. The properties regent.tables,
 * regent.files and regent.databases set its size.
 */
@Tag("process")
@Tag("large-upgrade")
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 55, unit = TimeUnit.MINUTES)
class LargeUpgradeTest {
  private static final int TABLES = Integer.getInteger("regent.tables", 2500);
  private static final int FILES = Integer.getInteger("regent.files", 200_000);
  private static final int DATABASES = Integer.getInteger("regent.databases", 5);
  private static final String PATHS =
      "SELECT pg_relation_filepath(oid) FROM pg_class WHERE relname ~ '^t[0-9]' ORDER"
          + " BY relname LIMIT 1000";

  @Test
  void anUpgradeInPlaceFitsASmallHeap() throws Exception {
    runInSmallHeap("in-place");
  }

  @Test
  void anOnlineUpgradeFitsASmallHeap() throws Exception {
    runInSmallHeap("online");
  }

  private static void runInSmallHeap(String method) throws Exception {
    assumeThat(List.of(OldPrimary.FROM, OldPrimary.TO))
        .allMatch(major -> Programs.areIn(Programs.of(major)));
    List<String> command = new ArrayList<>(List.of(ChildJvm.program("java")));
    command.addAll(
        List.of(
            "-Xmx32m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED"));
    System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.matches("(regent|logback)\\..*|java\\.io\\.tmpdir"))
        .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
    command.addAll(
        List.of(
            "-cp",
            System.getProperty("java.class.path"),
            LargeUpgradeTest.class.getName(),
            method));
    Process child = new ProcessBuilder(command).redirectErrorStream(true).start();
    child.getInputStream().transferTo(System.out);
    assertThat(child.waitFor()).as("the exit code; see the output above").isZero();
  }

  static void main(String[] arguments) throws Exception {
    if (arguments[0].equals("online")) {
      replicate();
    } else {
      upgrade();
    }
  }

  private static void upgrade() throws Exception {
    try (OldPrimary old = new OldPrimary()) {
      fill(old.node);
      // PostgreSQL keeps such empty segments of a table that has shrunk.
      List<String> paths = old.database.run(PATHS).lines().toList();
      int segments = FILES / paths.size();
      Path data = old.server().layout().data();
      for (String path : paths) {
        new FileTrees(old.server().files())
            .createEmpty(
                data, IntStream.rangeClosed(1, segments).mapToObj(n -> path + "." + n).toList());
      }
      long start = System.nanoTime();
      old.upgrade();
      System.out.println("The upgrade took " + Duration.ofNanos(System.nanoTime() - start));

      assertThat(old.database.run(PATHS).lines())
          .hasSameSizeAs(paths)
          .allSatisfy(path -> assertThat(data.resolve(path + "." + segments)).exists());
      assertThat(
              old.database.run(
                  "SELECT format('SELECT %s WHERE (TABLE t%1$s) IS DISTINCT FROM %1$s',"
                      + " n) FROM generate_series(1, :tables) n \\gexec",
                  "tables=" + TABLES))
          .isBlank();
    }
  }

  private static void replicate() throws Exception {
    try (CopiedNode pair = new CopiedNode(OldPrimary.FROM, OldPrimary.TO)) {
      fill(pair.node);
      RealisticDatabase.on(pair.node)
          .run("UPDATE pg_class SET relreplident = 'f' WHERE relname ~ '^t[0-9]'");
      assertThat(
              UpgradeSurvey.of(
                      pair.node.engine.server(), Programs.of(OldPrimary.TO), OldPrimary.TO, true)
                  .obstacles())
          .isEmpty();
      pair.replicate();
      pair.onCopy("DELETE FROM t" + TABLES);

      assertThat(pair.obstacles())
          .contains("the rows of public.t%d in postgres;".formatted(TABLES));
    }
  }

  private static void fill(TestNode node) throws Exception {
    RealisticDatabase database = RealisticDatabase.on(node);
    database.run(
        """
        ALTER SYSTEM SET max_locks_per_transaction = :locks;
        ALTER SYSTEM SET max_connections = :sessions; ALTER SYSTEM SET max_wal_senders = :sessions;
        ALTER SYSTEM SET max_replication_slots = :sessions;
        ALTER SYSTEM SET max_worker_processes = :sessions;
        """,
        "locks=" + (64 + TABLES / 20),
        "sessions=" + (20 + DATABASES));
    assertThat(FastShutdown.stop(node.engine.server(), TestNode.LIMIT)).isTrue();
    OldPrimary.serve(node, 3);
    database.run(
        """
        SELECT 'CREATE DATABASE d' || n FROM generate_series(1, :databases) n \\gexec
        SELECT string_agg(format('CREATE TABLE t%s AS SELECT %1$s AS id', n), ';')
          FROM generate_series(1, :tables) n GROUP BY n / 100 \\gexec
        """,
        "databases=" + DATABASES, "tables=" + TABLES);
  }
}
