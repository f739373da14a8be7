package dev.regent.agent.engine.postgres.primary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A5: the primary's own check, which also covers a target that the coordinator cannot judge. */
@Tag("versions")
class OlderTargetTest {
  /** Both nodes share the link to the binaries, which is downgraded while the primary runs. */
  @Test
  void thePrimaryKeepsServing(@TempDir Path directory) throws Exception {
    Path older = Programs.release("17.6");
    assumeTrue(
        Programs.areIn(older) && Programs.areIn(Programs.of(17)), "run .ci/postgresql 17 17.6");
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    Path link = Files.createSymbolicLink(directory.resolve("bin"), Programs.of(17));
    try (TestCluster cluster = new TestCluster(link, "replica", List.of("a", "b"))) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      Files.delete(link);
      Files.createSymbolicLink(link, older);
      b.follow(a, Remedy.NONE);

      JobResult result = a.run(new Job.StopForSwitchover(b.id, TestNode.LIMIT, false));

      assertThat(result.toString()).contains("target-unfit", "b runs PostgreSQL 17.6");
      a.insert(1);
      a.restartEngine();
      TestNode.await(
          () -> a.observe().warnings().toString().contains("would run PostgreSQL 17.6"),
          "a warning about the primary's next start");
    }
  }
}
