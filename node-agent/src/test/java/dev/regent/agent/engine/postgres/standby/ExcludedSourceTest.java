package dev.regent.agent.engine.postgres.standby;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.JobResult;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.linux.process.Libc;
import dev.regent.protocol.message.Remedy;
import java.nio.file.Files;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** K6: a copy or a rewind ends when its source is excluded, and its result is not used. */
@Tag("process")
class ExcludedSourceTest {
  @Test
  void aBaseBackupEnds() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      a.becomeFirstPrimary();

      excludeDuring("pg_basebackup", b, a);

      assertThat(b.settings.dataDirectory().resolve("PG_VERSION")).doesNotExist();
      assertThat(b.root.resolve("data.regent_ready")).doesNotExist();
    }
  }

  @Test
  void aRewindEndsAndNoBaseBackupTakesItsPlace() throws Exception {
    try (TestCluster cluster = new TestCluster("a", "b")) {
      TestNode a = cluster.get(0);
      TestNode b = cluster.get(1);
      RejoinTest.diverge(a, b);

      excludeDuring("pg_rewind", a, b);

      assertThat(a.observe().directoryIntact()).isFalse();
      assertThat(a.root.resolve("data.regent_new")).doesNotExist();
    }
  }

  /** The program is stopped first, so that it cannot end by itself. */
  private static void excludeDuring(String program, TestNode node, TestNode source)
      throws Exception {
    Job job = new Job.Follow(source.upstream(), Remedy.REWIND, true);
    CompletableFuture<JobResult> result = CompletableFuture.supplyAsync(() -> node.run(job));
    Optional<ProcessHandle> tool = Optional.empty();
    while (tool.isEmpty() && !result.isDone()) {
      if (Files.exists(node.settings.runDirectory().resolve("helper-" + program + ".log"))) {
        tool =
            ProcessHandle.current()
                .children()
                .filter(child -> child.info().command().orElse("").endsWith("/" + program))
                .filter(child -> child.info().commandLine().orElse("").contains(node.root + "/"))
                .findAny();
      }
      Thread.sleep(1);
    }
    assertThat(tool).as(() -> result.join().toString()).isPresent();
    Libc.kill(tool.orElseThrow().pid(), Libc.SIGSTOP);

    node.engine.server().peers().excludeIf(source.id::equals);

    assertThat(result.get(20, TimeUnit.SECONDS).toString()).contains("has been excluded");
    tool.orElseThrow().onExit().get(20, TimeUnit.SECONDS);
  }
}
