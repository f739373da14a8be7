package dev.regent.agent.daemon.watch;

import dev.regent.agent.service.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks that this node can still write the files that a failover or a switchover needs, such as
 * the journal. A full disk would otherwise be noticed only when it prevents a failover.
 */
public final class DiskCheck {
  private static final Duration PACE = Duration.ofSeconds(10);

  /** This exceeds any single write of the journal or of PostgreSQL's configuration files. */
  private static final int ENOUGH_BYTES = 256 * 1024;

  private final List<Path> directories;
  private volatile Optional<Write> running = Optional.empty();

  private record Write(Path directory, long since) {}

  public DiskCheck(List<Path> directories) {
    this.directories = List.copyOf(directories);
  }

  /**
   * Returns the service that checks periodically.
   *
   * @param found receives the result of each check, which is empty if there is no problem
   */
  public Service watch(Consumer<Optional<String>> found) {
    return tasks -> tasks.every("disk-check", PACE, () -> found.accept(problem()));
  }

  /** Returns the directory in which a write has been waiting for at least this time. */
  Optional<Path> waitingFor(Duration time) {
    return running
        .filter(write -> System.nanoTime() - write.since() >= time.toNanos())
        .map(Write::directory);
  }

  /** Describes the directories that cannot be written, or returns nothing if all can. */
  Optional<String> problem() {
    List<String> problems = new ArrayList<>();
    for (Path directory : directories) {
      try {
        running = Optional.of(new Write(directory, System.nanoTime()));
        write(directory);
      } catch (IOException failed) {
        problems.add("%s cannot be written (%s)".formatted(directory, reason(failed)));
      } finally {
        running = Optional.empty();
      }
    }
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", ", problems)
                + ": this node cannot take part in the next role change; free some space there");
  }

  /**
   * Writes a test file. It needs no fsync, because the write already fails if there is no space.
   */
  private static void write(Path directory) throws IOException {
    Path file = directory.resolve(".room-check");
    try {
      Files.write(file, new byte[ENOUGH_BYTES]);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  private static String reason(IOException failed) {
    return failed instanceof java.nio.file.FileSystemException system && system.getReason() != null
        ? system.getReason()
        : String.valueOf(failed.getMessage());
  }
}
