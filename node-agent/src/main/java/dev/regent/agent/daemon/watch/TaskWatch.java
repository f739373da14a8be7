package dev.regent.agent.daemon.watch;

import dev.regent.agent.service.Service;
import dev.regent.controller.task.Periodic;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Warns when the daemon's own background tasks keep failing, or when the disk check hangs (Q12). It
 * runs on data nodes and witnesses alike.
 */
public record TaskWatch(DiskCheck disk, Duration tolerated) {
  private static final Duration PACE = Duration.ofSeconds(10);

  public TaskWatch(DiskCheck disk) {
    this(disk, PACE);
  }

  /** Returns the service that periodically passes the present warning to {@code found}. */
  public Service watch(Consumer<Optional<String>> found) {
    return tasks -> tasks.every("task-watch", PACE, () -> found.accept(warning()));
  }

  Optional<String> warning() {
    List<String> failing = Periodic.failingFor(tolerated);
    return Stream.concat(
            disk
                .waitingFor(tolerated)
                .map("Regent cannot check %s, because a write there does not end."::formatted)
                .stream(),
            Stream.of(
                    "These background tasks keep failing: %s. The daemon's log has the error."
                        .formatted(String.join(", ", failing)))
                .filter(_ -> !failing.isEmpty()))
        .reduce((one, other) -> one + " " + other);
  }
}
