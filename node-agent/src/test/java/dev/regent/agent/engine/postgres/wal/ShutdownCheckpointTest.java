package dev.regent.agent.engine.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.agent.engine.postgres.Programs;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("versions")
class ShutdownCheckpointTest {
  @ParameterizedTest
  @ValueSource(ints = {12, 13, 15, 16, 17, 18, 19})
  void onlyAnIntactFileOfAStoppedPrimaryIsRead(int major) throws Exception {
    assumeTrue(Programs.areIn(Programs.of(major)));
    try (TestCluster cluster = new TestCluster(Programs.of(major), "replica", List.of("a"))) {
      cluster.get(0).becomeFirstPrimary();
      ServerContext server = cluster.get(0).engine.server();
      Path data = server.layout().data();
      assertThat(ShutdownCheckpoint.read(server.files(), data)).isEmpty();

      assertThat(FastShutdown.stop(server, TestNode.LIMIT)).isTrue();

      ControlFile printed = ControlFile.read(server);
      assertThat(ShutdownCheckpoint.read(server.files(), data))
          .contains(new ShutdownCheckpoint(printed.timeline(), printed.checkpoint()));

      Path file = data.resolve("global/pg_control");
      byte[] bytes = Files.readAllBytes(file);
      bytes[48] ^= 1;
      Files.write(file, bytes);
      assertThat(ShutdownCheckpoint.read(server.files(), data)).isEmpty();
    }
  }
}
