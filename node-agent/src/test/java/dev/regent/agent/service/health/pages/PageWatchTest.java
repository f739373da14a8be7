package dev.regent.agent.service.health.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Q1 and Q2 on a real server. */
@Tag("process")
@Tag("data-health")
class PageWatchTest {
  private static final PageWatch.Facts NO_FAILURE = new PageWatch.Facts(true, Instant.EPOCH, 10);

  @Test
  void findsWhatPostgresWouldRejectAndKeepsTheMarkUntilACleanScan() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      ServerContext server = cluster.get(0).engine.server();
      cluster.get(0).becomeFirstPrimary();
      Path file = createTable(server, TestFiles.makeDirectory(cluster.root.resolve("space")));
      byte[] sound = Files.readAllBytes(file);
      assertThat(scan(server).clean()).isPresent();

      // The first place is the page's LSN, and the second makes the page look new.
      for (int place : List.of(2, 14, 5000)) {
        byte[] garbled = sound.clone();
        Arrays.fill(garbled, 8192 + place, 8194 + place, (byte) (place == 14 ? 0 : 127));
        Files.write(file, garbled);
        assertThat(scan(server).damaged()).as("damage at byte %d", place).isTrue();
        assertThat(server.warnings().now().toString()).contains("public.far in database postgres");

        PageWatch restarted = new PageWatch(server, List::of);
        restarted.observe(NO_FAILURE);
        assertThat(restarted.report().orElseThrow().damaged()).isTrue();
        Files.write(file, Arrays.copyOf(sound, sound.length + 8192));
        assertThat(scan(server).damaged()).isFalse();
      }

      server.sql().run("DELETE FROM public.far");
      sound[5000]++;
      Files.write(file, sound);
      assertThat(scan(server).damaged()).as("a torn page that a checkpoint rewrites").isFalse();
    }
  }

  /** pg_tde encrypts the whole page, including its checksum, and has a directory for its keys. */
  @Test
  void encryptedPagesAreNotScanned() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      ServerContext server = cluster.get(0).engine.server();
      cluster.get(0).becomeFirstPrimary();
      Path file = createTable(server, TestFiles.makeDirectory(cluster.root.resolve("space")));
      byte[] encrypted = Files.readAllBytes(file);
      new Random(1).nextBytes(encrypted);
      Files.write(file, encrypted);
      server.files().makeDirectory(server.layout().data().resolve("pg_tde"));

      PageWatch watch = new PageWatch(server, List::of);
      watch.observe(NO_FAILURE);
      watch.request();
      watch.scanIfDue();
      TestNode.await(() -> !watch.report().orElseThrow().scanning(), "no scan runs");
      assertThat(watch.report())
          .contains(new NodeHealth.Pages(false, false, false, Optional.empty(), Optional.empty()));

      watch.observe(new PageWatch.Facts(true, Instant.now(), 10));
      assertThat(watch.report().orElseThrow().damaged()).as("PostgreSQL's own finding").isTrue();
    }
  }

  private static Path createTable(ServerContext server, Path tablespace) throws JobFailed {
    SqlSession sql = server.sql();
    sql.runWithin(TestNode.LIMIT, "CREATE TABLESPACE far LOCATION ?", tablespace.toString());
    sql.runWithin(
        TestNode.LIMIT,
        "CREATE TABLE public.far WITH (autovacuum_enabled = off) TABLESPACE far"
            + " AS SELECT generate_series(1, 999)");
    sql.runWithin(TestNode.LIMIT, "CHECKPOINT");
    return server.layout().data().resolve(sql.value("SELECT pg_relation_filepath('public.far')"));
  }

  private static NodeHealth.Pages scan(ServerContext server) throws IOException {
    PageWatch watch = new PageWatch(server, List::of);
    watch.observe(NO_FAILURE);
    watch.request();
    watch.scanIfDue();
    TestNode.await(() -> watch.report().orElseThrow().scanned().isPresent(), "the scan ends");
    assertThat(server.warnings().now()).noneMatch(one -> one.is(WarningCode.SCAN_FAILED));
    return watch.report().orElseThrow();
  }
}
