package dev.regent.agent.engine.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the life of a database on each major version of PostgreSQL that is installed. The property
 * {@code regent.postgresql.majors} names the versions instead, and a missing one counts as skipped.
 */
@Tag("process")
@Tag("versions")
public class MajorVersionsTest {
  static Stream<Path> programs() {
    String wanted = System.getProperty("regent.postgresql.majors", "");
    return wanted.isEmpty()
        ? Programs.all().stream()
        : Arrays.stream(wanted.split(",")).map(major -> Programs.of(Integer.parseInt(major)));
  }

  @ParameterizedTest
  @MethodSource("programs")
  void bootstrapCopySwitchoverFailoverRewindAndRestore(Path programs) throws Exception {
    assumeThat(Programs.areIn(programs)).as("PostgreSQL in %s", programs).isTrue();
    try (TestCluster cluster = new TestCluster(programs, "replica", List.of("a", "b", "c"))) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      a.insert(1);
      b.follow(a, Remedy.NONE);

      switchOver(a, b, 3);
      b.insert(2);

      a.cut();
      b.insert(90);
      b.must(new Job.Kill());
      lead(a, 4);
      a.insert(3);
      b.follow(a, Remedy.REWIND);
      assertThat(rows(a)).isEqualTo("1,2,3").isEqualTo(rows(b));

      TestNode c = cluster.get(2);
      restore(a, c);
      c.must(new Job.Start());
      lead(c, 5);
      c.insert(4);
      assertThat(rows(c)).isEqualTo("1,2,3,4");
    }
  }

  public static void switchOver(TestNode from, TestNode to, int timeline) {
    JobResult.Stopped stopped =
        from.must(
            new Job.StopForSwitchover(to.id, Duration.ofSeconds(30), false),
            JobResult.Stopped.class);
    to.await(view -> view.flushed().lsn().isAtLeast(stopped.shutdownCheckpointEnd()));
    to.cut();
    lead(to, timeline);
    from.follow(to, Remedy.NONE);
  }

  static void lead(TestNode node, int timeline) {
    if (!Versions.reloadsUpstream(Layout.of(node.settings))) {
      // This version has been stopped to end its replication, and the agent starts it again.
      node.must(new Job.Start());
    }
    node.promote(timeline);
    node.sync(SyncRule.NONE);
    node.must(new Job.Open());
  }

  /** A base backup, made and put in place as by hand. */
  private static void restore(TestNode from, TestNode to) throws IOException, InterruptedException {
    Path data = to.settings.dataDirectory();
    ProcessBuilder backup =
        new ProcessBuilder(
            "setpriv",
            "--reuid=postgres",
            "--regid=postgres",
            "--init-groups",
            to.settings.program("pg_basebackup"),
            "--pgdata=" + data,
            "--dbname=host=127.0.0.1 port=%d user=app password=app".formatted(from.endpoint.port()),
            "--checkpoint=fast");
    assertThat(backup.directory(to.root.toFile()).inheritIO().start().waitFor()).isZero();
    Files.writeString(Layout.owner(data), to.settings.database() + "\n");
  }

  private static String rows(TestNode node) throws java.sql.SQLException {
    return node.query("SELECT string_agg(id::text, ',' ORDER BY id) FROM rows");
  }
}
