package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.primary.ReservedTimelinesTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class ArchiveMonitorTest {
  @Test
  void anArchiveThatTakesNothingIsAWarningUntilItDoes() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      Path outOfReach = archive.resolveSibling("out-of-reach");
      Files.move(archive, outOfReach);
      a.must(new Job.Start());
      a.promote(2);

      TestNode.await(() -> warnings(a).contains("code=archiving"), "a warning");
      TestNode.await(
          () -> warnings(a).contains("archiving of 00000002.history fails"), "its cause");

      Files.move(outOfReach, archive);
      TestNode.await(() -> !warnings(a).contains("archiving"), "its end");
    }
  }

  private static String warnings(TestNode node) {
    return node.observe().warnings().toString();
  }
}
