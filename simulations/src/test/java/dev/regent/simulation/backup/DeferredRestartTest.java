package dev.regent.simulation.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.demo.ArchivedClasses;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("process")
@Tag("backup")
@ResourceLock("real nodes")
@ExtendWith(ArchivedClasses.class)
class DeferredRestartTest {
  @Test
  void theAdvisedRestartWorksDirectlyAfterTheSetup(@TempDir Path directory) throws IOException {
    try (BackedUpCluster cluster = BackedUpCluster.startWithoutBackups(directory)) {
      String repository = cluster.repository().toString();

      assertThat(
              cluster
                  .regent("backup", "setup", "--repository", repository, "--no-restart")
                  .succeeded())
          .contains("regent restart --pending");

      assertThat(cluster.regent("restart", "--pending").succeeded())
          .contains("restart PostgreSQL on a", "restart PostgreSQL on b");
    }
  }
}
