package dev.regent.agent.engine.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.engine.postgres.TestNode;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.linux.process.ProcessUsage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process")
class WorkWatchTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private final AtomicLong nanos = new AtomicLong();

  @Test
  void aStepStallsOnlyAfterItsProcessesHaveStoppedWorking() throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-c", "timeout 120 sh -c 'while :; do :; done'; read line")
            .start();
    try {
      WorkWatch watch =
          new WorkWatch(
              new Waits(nanos::get), () -> WorkWatch.withDescendants(shell.pid()), PATIENCE);
      TestNode.await(
          () -> shell.descendants().anyMatch(child -> ProcessUsage.of(child.pid()) >= 3), "work");
      nanos.addAndGet(Duration.ofHours(1).toNanos());
      assertThat(watch.hasStalled()).isFalse();

      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      TestNode.await(() -> shell.descendants().findAny().isEmpty(), "the end of the work");
      nanos.addAndGet(PATIENCE.minusSeconds(1).toNanos());
      assertThat(watch.hasStalled()).isFalse();
      nanos.addAndGet(Duration.ofSeconds(1).toNanos());
      assertThat(watch.hasStalled()).isTrue();
    } finally {
      shell.descendants().forEach(ProcessHandle::destroyForcibly);
      shell.destroyForcibly();
    }
  }
}
