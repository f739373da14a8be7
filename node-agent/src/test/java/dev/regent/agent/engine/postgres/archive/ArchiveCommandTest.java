package dev.regent.agent.engine.postgres.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
class ArchiveCommandTest {
  @ParameterizedTest
  @ValueSource(strings = {"plain", "it's $HOME; 100%f"})
  void runsInTheDataDirectoryWithAPathThatNeedsNoQuotes(String directory) throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      ServerContext server = cluster.get(0).engine.server();
      Path data = server.layout().data();
      Path file = data.resolveSibling(directory).resolve("00000002.history");
      server.files().makeDirectory(data);
      server.files().makeDirectory(data.resolveSibling(directory));
      server.files().write(file, "x");

      new ArchiveCommand(server, "cat %p \"%p\" '%p' > %f.%%p").run(file);

      assertThat(data.resolve("00000002.history.%p")).hasContent("xxx");
      assertThat(Files.getOwner(data.resolve("00000002.history.%p")))
          .isEqualTo(Files.getOwner(data));
    }
  }
}
