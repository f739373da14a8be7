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
 * Tells whether any of some files may have changed. One check takes a single visit to the thread of
 * PostgreSQL's user, and each read would take one or more. It is not thread-safe.
 */
public final class FileWatch {
  /** File times are coarse, so a second change within this time might leave the same stamp. */
  private static final Duration SETTLED = Duration.ofSeconds(2);

  private final PostgresFiles files;
  private final InstantSource clock;
  private Optional<List<Map<String, Object>>> last = Optional.empty();

  public FileWatch(PostgresFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  /**
   * Returns false only if all files are as they were at the previous call. Read them after this.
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
