package dev.regent.agent.engine.postgres.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.TestCluster;
import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ManualPromotion;
import dev.regent.protocol.Revision;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.message.Remedy;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Interrupts the primary's run in single-user mode, during which standby.signal is absent (M15).
 */
@Tag("process")
class SettingsLoweringTest {
  private final TestCluster cluster = new TestCluster("a", "b");
  private final TestNode a = cluster.get(0);
  private final TestNode b = cluster.get(1);
  private final Layout layout = Layout.of(a.settings);

  SettingsLoweringTest() throws IOException {}

  @BeforeEach
  void stopThePrimaryWithALowerLimitPending() throws Exception {
    a.becomeFirstPrimary();
    b.follow(a, Remedy.COPY);
    a.insert(1);
    a.engine.use(
        new ServerSettings(
            Revision.NONE,
            new TreeMap<>(Map.of("max_locks_per_transaction", "20")),
            Optional.empty()));
    a.await(_ -> a.warning(WarningCode.PENDING_RESTART).contains("to 20"));
    a.must(new Job.Restart(Revision.NONE));
  }

  @AfterEach
  void removeTheCluster() throws Exception {
    cluster.close();
  }

  @Test
  void aCanceledRunLeavesADirectoryThatStartsInRecovery() throws Exception {
    cancel(holdTheRun());

    assertThat(layout.standbySignal()).isSymbolicLink();
    Files.delete(layout.standbySignal());
    assertThat(new ManualPromotion(layout).from()).as("a later start by hand").isPresent();
  }

  @Test
  void afterAPowerLossThePrimaryServesWithTheLowerLimit() throws Exception {
    losePower();
    // After the boot, another process of PostgreSQL's user has the number in the lock file.
    Process other = asPostgres("echo $$ > ../other && exec sleep 600");
    try {
      TestNode.await(() -> a.root.resolve("other").toFile().length() > 0, "it runs as postgres");
      List<String> lines = new ArrayList<>(Files.readAllLines(layout.postmasterPid()));
      assertThat(lines.set(0, "-" + other.pid())).startsWith("-");
      Files.write(layout.postmasterPid(), lines);

      a.must(new Job.Start());
    } finally {
      other.destroyForcibly();
    }

    assertThat(a.query("SELECT pg_is_in_recovery()")).isEqualTo("t");
    assertThat(new ManualPromotion(layout).from()).isEmpty();
    a.promote(3);
    b.follow(a, Remedy.NONE);
    assertThat(a.query("SHOW max_locks_per_transaction")).isEqualTo("20");
    assertThat(a.query("SELECT count(*) FROM rows")).isEqualTo("1");
  }

  @Test
  void afterAPowerLossAndAFailoverThePrimaryIsRewound() throws Exception {
    losePower();
    b.cut();
    b.promote(3);
    b.sync(SyncRule.NONE);
    b.must(new Job.Open());
    b.insert(2);

    a.must(new Job.Start());
    a.follow(b, Remedy.REWIND);

    a.await(view -> view.receiver().filter(one -> one.streaming()).isPresent());
    assertThat(a.query("SELECT pg_is_in_recovery()")).isEqualTo("t");
    assertThat(a.query("SELECT count(*) FROM rows WHERE id = 1")).isEqualTo("1");
  }

  /** Leaves the data directory as it was in the middle of the run, and starts a new engine. */
  private void losePower() throws Exception {
    Thread job = holdTheRun();
    shell("cp -a . ../image && cp ../version ../image/version");
    cancel(job);
    shell("find . -mindepth 1 -delete && cp -a ../image/. . && mv version base/1/PG_VERSION");
    assertThat(layout.standbySignal()).doesNotExist();
    a.restartEngine();
  }

  /**
   * The server reads the version of template1 after it has recorded the limits, so a pipe stops it.
   */
  private Thread holdTheRun() throws Exception {
    shell("mv base/1/PG_VERSION ../version && mkfifo base/1/PG_VERSION");
    Thread job = Thread.ofPlatform().start(() -> a.run(new Job.Restart(a.next())));
    TestNode.await(() -> ControlFile.isInProduction(layout), "the limits are recorded");
    return job;
  }

  private void cancel(Thread job) throws InterruptedException {
    job.interrupt();
    job.join();
    a.guard.kill(false);
  }

  private void shell(String script) throws Exception {
    assertThat(asPostgres("cd $0 && " + script).waitFor()).as(script).isZero();
  }

  private Process asPostgres(String script) throws IOException {
    List<String> command = new ArrayList<>(a.settings.byHand());
    command.addAll(List.of("sh", "-c", script, layout.data().toString()));
    return new ProcessBuilder(command).directory(layout.run().toFile()).start();
  }
}
