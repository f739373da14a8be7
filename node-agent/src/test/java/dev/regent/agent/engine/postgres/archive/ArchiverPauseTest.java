package dev.regent.agent.engine.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ArchiverPauseTest {
  /** PostgreSQL itself replaces a paused archiver after a minute at the earliest. */
  private static final Duration LIMIT = Duration.ofSeconds(40);

  @Test
  void archivingContinuesAfterADeclinedSwitchover() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      a.becomeFirstPrimary();
      Path away = Files.move(archive, archive.resolveSibling("away"));

      JobResult.Failed declined =
          a.must(
              new Job.StopForSwitchover(cluster.get(1).id, Duration.ofMillis(100), false),
              JobResult.Failed.class);

      assertThat(declined.message()).contains("switch over when status shows less");
      Files.move(away, archive);
      Path last = archive.resolve(a.query("SELECT pg_walfile_name(pg_switch_wal())"));
      // The postmaster looks for a missing archiver when a client connects.
      Waits.Condition archived =
          () -> {
            a.engine.server().sessions().fresh().close();
            return Files.exists(last);
          };
      assertThat(a.engine.server().waits().until(archived, Duration.ofMillis(200), LIMIT)).isTrue();
    }
  }
}
