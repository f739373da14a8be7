package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.TestVolumes;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A database with more files than Regent ever lists. {@code -Dregent.files} sets their number. */
@Tag("process")
@Tag("volumes")
class ManyFilesTest {
  private static final int FILES = Integer.getInteger("regent.files", 101_000);

  @Test
  void aStandbyIsReinitializedAndItsOldDirectoryExpires() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b");
        TestVolumes volumes = new TestVolumes()) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      Path space = volumes.mount(cluster.root.resolve("volume")).resolve("space");
      try (Connection admin = a.admin()) {
        admin
            .createStatement()
            .execute(
                "CREATE TABLESPACE many LOCATION '%s'".formatted(TestFiles.makeDirectory(space)));
        admin.createStatement().execute("CREATE TABLE far TABLESPACE many AS SELECT 7 AS id");
      }
      Path table =
          a.settings.dataDirectory().resolve(a.query("SELECT pg_relation_filepath('far')"));
      for (int number = 0; number < FILES; number++) {
        TestFiles.give(Files.createFile(table.resolveSibling("" + (900_000 + number))));
      }
      Job.Follow follow = new Job.Follow(a.upstream(), Remedy.COPY, true);
      b.must(follow);

      b.must(new Job.Reinitialize(b.next(), follow, Optional.empty()));
      b.engine.expireKept(Duration.ZERO, Instant.now().plusSeconds(1));

      assertThat(b.query("SELECT id FROM far")).isEqualTo("7");
      assertThat(cluster.root.resolve("volume").toFile().list())
          .containsOnly("space", "space.regent_2");
    }
  }
}
