package dev.regent.agent.engine.postgres.upgrade.online;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class CopyDirectoryTest {
  private static final long GIGABYTE = 1L << 30;

  @Test
  void theSpaceForWalIsRequiredWhereTheCopyWritesItsWal() throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      cluster.get(0).becomeFirstPrimary();
      ServerContext live = cluster.get(0).engine.server();
      CopyDirectory copy = new CopyDirectory(live, 19);
      assertThat(copy.needs().get(copy.path())).isGreaterThan(GIGABYTE);

      Path link = live.layout().wal();
      Files.createSymbolicLink(link, Files.move(link, live.layout().data().resolveSibling("wal")));

      assertThat(copy.needs()).containsEntry(copy.wal().orElseThrow(), GIGABYTE);
      assertThat(copy.needs().get(copy.path())).isLessThan(GIGABYTE);
    }
  }
}
