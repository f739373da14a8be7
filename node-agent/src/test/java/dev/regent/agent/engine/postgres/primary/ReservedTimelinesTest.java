package dev.regent.agent.engine.postgres.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.TestFiles;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S5: what becomes of the timeline numbers that a promotion skips. */
@Tag("process")
public class ReservedTimelinesTest {
  @ParameterizedTest
  @ValueSource(strings = {"on", "always"})
  void theArchiveHasEveryNumberButNoneOfAnAbortedPromotion(String mode) throws Exception {
    try (TestCluster cluster = new TestCluster("a")) {
      TestNode a = cluster.get(0);
      Path archive = archiving(a, mode);
      a.must(new Job.Start());

      a.guard.refusesPromotion = true;
      assertThat(a.run(promote(a, 4))).isInstanceOf(JobResult.Failed.class);
      assertThat(histories(Layout.of(a.settings).wal())).isEmpty();
      assertThat(histories(archive)).isEmpty();

      a.guard.refusesPromotion = false;
      a.promote(4);
      TestNode.await(() -> histories(archive).contains("00000004.history"), "the newest history");
      if (mode.equals("on")) {
        assertThat(histories(archive)).as("a restore at this moment finds no gap").hasSize(3);
      }
      TestNode.await(() -> histories(archive).size() == 3, "all histories");
      assertThat(histories(archive))
          .containsExactly("00000002.history", "00000003.history", "00000004.history");
    }
  }

  private static Job promote(TestNode node, int timeline) {
    return new Job.Promote(new Token(node.next()), new TimelineId(timeline), SyncRule.BLOCK);
  }

  /** Creates a database that archives its WAL, and returns the archive's directory. */
  public static Path archiving(TestNode node, String mode) throws IOException {
    Path archive = node.root.resolve("archive");
    TestFiles.makeDirectory(archive);
    node.must(new Job.Bootstrap());
    Files.write(
        node.settings.dataDirectory().resolve("postgresql.conf"),
        List.of(
            "archive_mode = " + mode,
            "archive_command = 'test ! -f %1$s/%%f && cp %%p %1$s/%%f'".formatted(archive)),
        StandardOpenOption.APPEND);
    return archive;
  }

  static List<String> histories(Path directory) {
    String[] names = directory.toFile().list((where, name) -> name.contains(".history"));
    return names == null ? List.of() : List.of(names).stream().sorted().toList();
  }
}
