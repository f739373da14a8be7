package dev.regent.simulation.systemd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the harness itself, because the life test reboots machines while commands run on them. */
@Tag("package-setup")
class HostRebootTest extends PackagedCluster {
  @Override
  protected void start(Path directory) throws IOException {
    boot("sdreboot", List.of(A), directory);
  }

  @Test
  @Timeout(120)
  void aStoppedCommandDoesNotDelayTheReboot() throws IOException {
    var command =
        CompletableFuture.supplyAsync(
            () -> hosts.attempt(A, "echo $$ >stopped.pid; kill -STOP $$; sleep infinity"),
            work -> Thread.ofPlatform().daemon().start(work));
    hosts.await(A, "grep -q '^State:.T' /proc/$(cat stopped.pid)/status");

    hosts.reboot(List.of(A));

    assertThat(command.join().code()).isNotZero();
  }
}
