package dev.regent.agent.tool.doctor;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Detects whether a daemon is currently using a state directory. */
public final class RunningNode {
  private static final Path LOCK = Path.of(".regent-lock");

  private RunningNode() {}

  /**
   * Returns the PID of the process that has the daemon's lock file open. This method searches
   * {@code /proc} and does not try to take the lock, because a daemon that started at that moment
   * would find the lock taken and fail.
   */
  public static Optional<Long> daemon(Path state, Path root) {
    try (DirectoryStream<Path> processes =
        Files.newDirectoryStream(root.resolve("proc"), "[0-9]*")) {
      // The links in /proc/PID/fd show paths with all symbolic links resolved, so resolve this path
      // too.
      Path lock = state.toRealPath().resolve(LOCK);
      for (Path process : processes) {
        if (isJava(process) && hasOpen(process, lock)) {
          return Optional.of(Long.valueOf(process.getFileName().toString()));
        }
      }
      return Optional.empty();
    } catch (IOException | DirectoryIteratorException unreadable) {
      return Optional.empty();
    }
  }

  static boolean manages(Path state, Path root) {
    return daemon(state, root).isPresent();
  }

  private static boolean isJava(Path process) {
    try {
      return Files.readString(process.resolve("comm")).strip().equals("java");
    } catch (IOException ended) {
      return false;
    }
  }

  private static boolean hasOpen(Path process, Path file) {
    try (DirectoryStream<Path> open = Files.newDirectoryStream(process.resolve("fd"))) {
      for (Path descriptor : open) {
        if (refersTo(descriptor, file)) {
          return true;
        }
      }
      return false;
    } catch (IOException | DirectoryIteratorException ended) {
      return false;
    }
  }

  private static boolean refersTo(Path descriptor, Path file) {
    try {
      return Files.readSymbolicLink(descriptor).equals(file);
    } catch (IOException closedMeanwhile) {
      return false;
    }
  }
}
