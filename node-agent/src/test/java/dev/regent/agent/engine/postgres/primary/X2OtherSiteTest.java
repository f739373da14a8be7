package dev.regent.agent.engine.postgres.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.FastShutdown;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The primary's stop for a move to another site, where b is. */
@Tag("process")
@Tag("sites")
class X2OtherSiteTest {
  @Test
  void aCleanShutdownIsNotReportedUnlessTheTargetHasItsWal() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();
      b.follow(a, Remedy.NONE);
      b.cut();
      assertThat(FastShutdown.stop(a.engine.server(), TestNode.LIMIT)).isTrue();

      JobResult behind = a.run(moveTo(b));
      b.guard.kill(false);
      JobResult unreachable = a.run(moveTo(b));

      assertThat(List.of(behind, unreachable))
          .allSatisfy(result ->
              assertThat(result)
                  .isInstanceOfSatisfying(
                      JobResult.Failed.class,
                      failed ->
                          assertThat(failed.message())
                              .startsWith("b did not confirm the last WAL")));
    }
  }

  @Test
  void aSlowArchiveStillGetsTheLastSegment() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      Path archive = ReservedTimelinesTest.archiving(a, "on");
      Files.writeString(
          a.settings.dataDirectory().resolve("postgresql.conf"),
          "archive_command = 'sleep 0.5 && cp %%p %s/%%f'\n".formatted(archive),
          StandardOpenOption.APPEND);
      a.must(new Job.Start());
      a.promote(2);
      a.sync(SyncRule.NONE);
      b.follow(a, Remedy.NONE);

      a.must(moveTo(b), JobResult.Stopped.class);

      assertThat(Layout.of(a.settings).wal().resolve("archive_status"))
          .isDirectoryNotContaining("glob:**.ready");
    }
  }

  private static Job moveTo(TestNode target) {
    return new Job.StopForSwitchover(target.id, TestNode.LIMIT, false, false, true);
  }
}
