package dev.regent.agent.engine.postgres.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.linux.files.TestFiles;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Archives a backlog into a repository that is 50 ms away. */
@Tag("process")
@Tag("benchmark")
class ArchivingSpeedTest {
  private static final int SEGMENTS = 24;

  @RegisterExtension final ArchivingPair pair = new ArchivingPair();

  @Test
  void regentReachesFourFifthsOfPgBackRestsOwnAsynchronousRate() throws Exception {
    try (SlowLink link = new SlowLink(pair.servers.startAzure(), Duration.ofMillis(50))) {
      pair.start(
          "azure://backups",
          "archive-async=y\nprocess-max=4\n" + pair.servers.azureOptions(link.port()));
      pair.flush();
      String regents = pair.a.query("SHOW archive_command");
      String plain = String.join(" ", pair.tool.command("archive-push", "%p"));
      double synchronous = rate(plain);
      double alone = 0;
      double regent = 0;
      for (int round = 0; round < 2; round++) {
        alone = Math.max(alone, rate(plain + " --archive-async"));
        regent = Math.max(regent, rate(regents));
      }

      System.out.printf(
          "Segments per second: Regent %.1f, pgBackRest %.1f, synchronous %.1f%n",
          regent, alone, synchronous);
      assertThat(regent).isGreaterThan(0.8 * alone);
    }
  }

  private double rate(String command) throws Exception {
    pair.run("CHECKPOINT");
    String last = pair.backlog(SEGMENTS).getLast();
    ArchiveStatus status = new ArchiveStatus(pair.live.layout().wal(), TestFiles.OWN);
    pair.run("ALTER SYSTEM SET archive_command = $q$" + command + "$q$");
    long start = System.nanoTime();
    pair.run("SELECT pg_reload_conf()");
    TestNode.await(() -> !status.isWaiting(last), "the backlog is archived");
    return SEGMENTS * 1e9 / (System.nanoTime() - start);
  }
}
