package dev.regent.agent.daemon;

import dev.regent.controller.task.Periodic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds out whether this node can still write where a change of roles makes it write, before there
 * is one: a full disk is otherwise seen in the failover that it prevents.
 *
 * <p><b>Failure modes.</b> A disk that does not answer is not reported: the check waits with it.
 */
final class DiskCheck {
  /** The code under which people are told. */
  private static final Duration PACE = Duration.ofSeconds(10);

  /** More than a journal or a set of PostgreSQL's settings takes at once. */
  private static final int ENOUGH_BYTES = 256 * 1024;

  private final List<Path> directories;

  DiskCheck(List<Path> directories) {
    this.directories = List.copyOf(directories);
  }

  /**
   * Looks again and again, on a thread that ends with the JVM.
   *
   * @param found what is wrong now, or nothing any more
   */
  void start(Consumer<Optional<String>> found) {
    Periodic.start("disk-check", PACE, () -> found.accept(problem()));
  }

  /** What cannot be written, why, and what it is needed for; empty when all can. */
  Optional<String> problem() {
    List<String> problems = new ArrayList<>();
    for (Path directory : directories) {
      try {
        write(directory);
      } catch (IOException failed) {
        problems.add("%s cannot be written (%s)".formatted(directory, reason(failed)));
      }
    }
    return problems.isEmpty()
        ? Optional.empty()
        : Optional.of(
            String.join(", ", problems)
                + ": this node cannot take part in the next role change; free some space there");
  }

  /** Never forced to the disk: the file system says without that whether there is room. */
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
