package dev.regent.agent.engine.postgres.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.Revision;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ReloadTest {
  @Test
  void aReloadReportsAtOnceWhatPostgresRejects() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      a.becomeFirstPrimary();

      assertThat(reload(a, "max_files_per_process = 999")).doesNotContain("would not start");
      for (String line : List.of("work_mem = banana", "huge_pages = sometimes", "work_mem = = 1")) {
        assertThat(reload(a, "work_mem = 5MB")).doesNotContain("would not start");
        assertThat(reload(a, line)).as(line).contains("PostgreSQL would not start");
      }
    }
  }

  private static String reload(TestNode node, String line) throws Exception {
    Files.writeString(node.settings.dataDirectory().resolve("postgresql.auto.conf"), line + "\n");
    assertThat(node.run(new Job.Reload(Revision.NONE))).isEqualTo(new JobResult.Done());
    return node.engine.warnings().now().toString();
  }
}
