package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.linux.process.Processes;
import dev.regent.simulation.harness.cluster.ClusterDirectory;
import dev.regent.simulation.harness.cluster.ClusterFiles;
import dev.regent.simulation.harness.cluster.NodeFiles;
import dev.regent.simulation.harness.cluster.NodeProcesses;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Follows docs/quick-start.md as a reader would, with the commands taken from the page. */
@Tag("process")
@ResourceLock("real nodes")
class QuickStartTest {
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** A line behind a shell prompt, or the content of an SQL block. */
  private static final String COMMAND = "(?m)(?:^ *\\$ |```sql\\n *)(.+)$";

  @TempDir Path directory;
  private Checkout checkout;
  private Deque<String> page;
  private Process demo;

  @BeforeEach
  void startTheDemo() throws IOException {
    page = new ArrayDeque<>(all(COMMAND, read(Path.of("../docs/quick-start.md"))));
    checkout = Checkout.in(directory);
    demo = checkout.start(page.getFirst(), directory.resolve("demo.txt"));
  }

  @AfterEach
  void leaveNothingRunning() throws InterruptedException {
    demo.destroy();
    if (!demo.waitFor(LIMIT)) {
      demo.destroyForcibly();
    }
    all("nodes .* in (/\\S+)", printed())
        .forEach(root -> new ClusterDirectory(Path.of(root), DemoPlanner.NODES).endProcesses());
  }

  @Test
  void theCommandsWorkAsWritten() throws InterruptedException, IOException {
    assertThat(all("(?m)^(.+?) +# starts", read(Path.of("../README.md"))))
        .as("the README's demo command")
        .containsExactly(page.removeFirst());
    Await.until(LIMIT, "the demo is ready", () -> printed().contains("Ctrl-C") || !demo.isAlive());
    assertThat(demo.isAlive()).as(printed()).isTrue();

    String status = page.removeFirst();
    String first = awaitRedundant(status);
    checkout.output(page.removeFirst());
    String second = awaitRedundant(status);
    assertThat(second).as("the primary after the switchover").isNotEqualTo(first);

    crash(second);
    assertThat(awaitRedundant(status)).as("the primary after the crash").isEqualTo(first);
    assertThat(checkout.output(page.removeFirst()))
        .containsSubsequence("PostgreSQL crashed", "switchover");

    assertThat(page).as("commands of the page that this test does not run").isEmpty();
    pressControlC();
  }

  /** Returns the primary that the first line of the status names. */
  private String awaitRedundant(String status) {
    return Await.some(
        LIMIT,
        "the first line of \"%s\" ends in \"redundant\"".formatted(status),
        () -> {
          String line = checkout.run(status).output().lines().findFirst().orElse("");
          return all("\\b([ab]) is (?:the )?primary.*(?<!not) redundant$", line).stream()
              .findFirst();
        });
  }

  private void crash(String primary) {
    String psql = one("(?m)^ +(.*psql .*)$");
    checkout.output("%s -c \"%s\"".formatted(psql, page.removeFirst()));
    checkout.output(one("(?m)^ +(kill -9 .*PostgreSQL on %s)$".formatted(primary)));
    String query = "%s -c \"%s\"".formatted(psql, page.removeFirst());
    Checkout.Result rows =
        Await.some(
            LIMIT,
            "psql reconnects",
            () -> Optional.of(checkout.run(query)).filter(it -> it.code() != 2));
    assertThat(rows.output()).contains("written before the crash");
    assertThat(checkout.output(psql + " -c \"SELECT name FROM pg_settings\""))
        .as("the commit library is loaded")
        .contains("regent.protect_commits");
  }

  private void pressControlC() throws InterruptedException, IOException {
    checkout.output("kill -INT " + demo.pid());
    assertThat(demo.waitFor(LIMIT)).as("the demo ends").isTrue();
    var cluster = new ClusterDirectory(Path.of(one("nodes .* in (/\\S+)")), DemoPlanner.NODES);
    for (String node : DemoPlanner.NODES) {
      NodeFiles files = cluster.files(node);
      assertThat(NodeProcesses.named(files.daemonPid())).isEmpty();
      assertThat(NodeProcesses.guard(files)).isEmpty();
      assertThat(Processes.in(files.data())).isEmpty();
    }
    ClusterFiles.deleteTree(cluster.root());
  }

  private String printed() {
    return read(directory.resolve("demo.txt"));
  }

  /** Returns the one piece of the demo's output that the pattern's group matches. */
  private String one(String pattern) {
    List<String> found = all(pattern, printed());
    assertThat(found).as("%s in%n%s", pattern, printed()).hasSize(1);
    return found.getFirst();
  }

  private static List<String> all(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(it -> it.group(1)).toList();
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
