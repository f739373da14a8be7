package dev.regent.simulation.backup;

import static dev.regent.simulation.backup.BackedUpCluster.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.postgres.sql.PlainSql;
import dev.regent.simulation.demo.ArchivedClasses;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.Shell;
import dev.regent.simulation.harness.postgres.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The time of a restore against pgBackRest's own, and how long accepting it stops writes. */
@Tag("process")
@Tag("benchmark")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class RestoreBenchmarkTest {
  private static final int MEGABYTES = Integer.getInteger("regent.megabytes", 1024);
  private static final String WRITE = "INSERT INTO beats VALUES (1) RETURNING id";

  @Test
  void restoringAndAcceptingKeepTheirLimits(@TempDir Path directory) throws Exception {
    try (BackedUpCluster cluster = BackedUpCluster.start(directory)) {
      RestoreClient client = new RestoreClient(cluster);
      cluster.run("CREATE TABLE beats (id int)");
      cluster.run(
          "CREATE TABLE bulk AS SELECT repeat(md5(n::text), 30) FROM generate_series(1, %d) n"
              .formatted(MEGABYTES * 1024));
      cluster.regent("backup", "now").succeeded();
      cluster.run("SELECT pg_create_restore_point('target')");
      cluster.awaitRedundant();

      Duration own = pgBackRestAlone(cluster);
      long start = System.nanoTime();
      client.restore("--to-name", "target");
      Duration restore = Duration.ofNanos(System.nanoTime() - start);
      Duration pause = longestPause(cluster, client);

      System.out.printf(
          "%d MB: pgBackRest %d ms, regent restore %d ms; accepting stopped writes for %d ms%n",
          MEGABYTES, own.toMillis(), restore.toMillis(), pause.toMillis());
      assertThat(restore).isLessThanOrEqualTo(own.multipliedBy(11).dividedBy(10).plusSeconds(5));
      assertThat(pause).isLessThanOrEqualTo(Duration.ofSeconds(5));
    }
  }

  /** Restores only the files, with the node's own configuration of pgBackRest. */
  private static Duration pgBackRestAlone(BackedUpCluster cluster) throws IOException {
    Server standby = Scene.of(cluster.cluster()).standby();
    Path run = cluster.cluster().plan().node(standby.node()).files().run();
    Path config;
    try (Stream<Path> files = Files.walk(run)) {
      config = files.filter(file -> file.endsWith("pgbackrest.conf")).findAny().orElseThrow();
    }
    String stanza = Files.readString(config).replaceFirst("(?s).*\\n\\[([^]]+)].*", "$1");
    List<String> command = new ArrayList<>();
    command.addAll(PlainSql.as(cluster.cluster().programs().osUser()));
    command.addAll(List.of("pgbackrest", "--config=" + config, "--stanza=" + stanza, "restore"));
    command.addAll(List.of("--type=none", "--pg1-path=" + cluster.makeDirectory("alone")));
    long start = System.nanoTime();
    Shell.run("pgbackrest restore", command, "", LIMIT);
    return Duration.ofNanos(System.nanoTime() - start);
  }

  /** Writes to whichever node takes it, until the command has ended and a write has followed. */
  private static Duration longestPause(BackedUpCluster cluster, RestoreClient client) {
    var accepting =
        CompletableFuture.runAsync(() -> client.restore("--accept", "--accept-data-loss"));
    long last = System.nanoTime();
    long longest = 0;
    boolean isOver = false;
    while (!isOver && System.nanoTime() - last < LIMIT.toNanos()) {
      boolean hasEnded = accepting.isDone();
      if (cluster.cluster().servers().stream()
          .anyMatch(server -> client.answers(server.endpoint(), WRITE, "1"))) {
        longest = Math.max(longest, System.nanoTime() - last);
        last = System.nanoTime();
        isOver = hasEnded;
      }
      Await.pass(Duration.ofMillis(50));
    }
    accepting.join();
    return isOver ? Duration.ofNanos(longest) : LIMIT;
  }
}
