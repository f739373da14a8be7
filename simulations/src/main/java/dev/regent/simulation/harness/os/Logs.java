package dev.regent.simulation.harness.os;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Saves the logs of a failed run, whose directories are about to be removed. */
public final class Logs {
  /** This depth reaches the daemons' logs, but not those inside a data directory. */
  private static final int DEPTH = 3;

  private Logs() {}

  /**
   * Copies the {@code .log} files under {@code root}, down to {@link #DEPTH} levels, into the
   * directory {@code to}. It creates no subdirectories there; each file's relative path becomes
   * part of its name instead.
   *
   * @throws UncheckedIOException if the logs cannot be copied
   */
  public static void keep(Path root, Path to) {
    try (Stream<Path> files = Files.walk(root, DEPTH)) {
      List<Path> logs = files.filter(file -> file.toString().endsWith(".log")).toList();
      Files.createDirectories(to);
      for (Path log : logs) {
        String name = root.relativize(log).toString().replace('/', '-');
        Files.write(to.resolve(name), Files.readAllBytes(log));
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot keep the logs in " + to, failed);
    }
  }
}
