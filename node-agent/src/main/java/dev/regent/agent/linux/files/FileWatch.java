package dev.regent.agent.linux.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Detects whether any file of a set may have changed. A check is cheaper than reading the files: it
 * needs a single task on the thread that runs as PostgreSQL's user, while each read needs at least
 * one. This class is not thread-safe.
 */
public final class FileWatch {
  /**
   * File timestamps are coarse, so two changes in quick succession can have the same timestamp. A
   * file that changed within this time is therefore always reported as changed.
   */
  private static final Duration SETTLED = Duration.ofSeconds(2);

  private final PostgresFiles files;
  private final InstantSource clock;
  private Optional<List<Map<String, Object>>> last = Optional.empty();

  public FileWatch(PostgresFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  /**
   * Returns false only if no file has changed since the previous call. Call this before reading the
   * files, so that no change is missed.
   */
  public boolean mayHaveChanged(Path... paths) {
    Optional<List<Map<String, Object>>> before = last;
    Instant settled = clock.instant().minus(SETTLED);
    try {
      last =
          Optional.of(AccountThreads.run(files.account(), () -> stamps(paths)))
              .filter(all ->
                  all.stream()
                      .noneMatch(one ->
                          one.get("ctime") instanceof FileTime time
                              && time.toInstant().isAfter(settled)));
    } catch (IOException reportedByTheRead) {
      last = Optional.empty();
    }
    return last.isEmpty() || !last.equals(before);
  }

  /** Makes the next check report a change, as is needed after a read has failed. */
  public void forget() {
    last = Optional.empty();
  }

  private static List<Map<String, Object>> stamps(Path... paths) throws IOException {
    List<Map<String, Object>> stamps = new ArrayList<>();
    for (Path path : paths) {
      try {
        stamps.add(Files.readAttributes(path, "unix:dev,ino,ctime,size"));
      } catch (NoSuchFileException missing) {
        stamps.add(Map.of());
      }
    }
    return stamps;
  }
}
