package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The queue of PostgreSQL's archiver. The archiver takes each file in pg_wal that has a {@code
 * .ready} marker in {@code archive_status}, history files first and then in ascending order. It
 * then renames the marker to {@code .done}. It tolerates other processes changing the markers.
 *
 * <p>Source: pgarch.c, xlogarchive.c; the same in 13 to 18.
 */
public record ArchiveStatus(Path wal, PostgresFiles files) {
  private static final String READY = ".ready";
  private static final String DONE = ".done";

  /** Queues a file for archiving, unless it is already queued or archived. */
  public void offer(String file) throws IOException {
    if (!isKnown(file)) {
      // The marker may exist by now, because PostgreSQL can create it at the same moment.
      files.createIfMissing(of(file, READY));
    }
  }

  /** Queues a file for archiving, even if it is marked as archived. */
  public void offerAgain(String file) throws IOException {
    if (files.exists(of(file, DONE))) {
      files.rename(of(file, DONE), of(file, READY));
    } else {
      offer(file);
    }
  }

  /** Removes a file from the queue without marking it as archived. */
  public void withdraw(String file) throws IOException {
    files.deleteUnsynced(of(file, READY));
  }

  /** Marks a file as archived. */
  public void settle(String file) throws IOException {
    offer(file);
    files.rename(of(file, READY), of(file, DONE));
  }

  /**
   * Marks those of these files that are waiting in the queue as archived, with one sync for all of
   * them.
   */
  public void settleAll(List<String> names) throws IOException {
    List<String> waiting = names.stream().filter(this::isWaiting).toList();
    for (String name : waiting) {
      files.renameUnsynced(of(name, READY), of(name, DONE));
    }
    if (!waiting.isEmpty()) {
      files.syncDirectoryOf(of(waiting.getFirst(), DONE));
    }
  }

  public boolean isDone(String file) {
    return files.exists(of(file, DONE));
  }

  public boolean isWaiting(String file) {
    return files.exists(of(file, READY));
  }

  /**
   * Returns whether a file is queued or archived. It checks for {@code .done} twice, because the
   * archiver may rename the marker in between.
   */
  boolean isKnown(String file) {
    return files.exists(of(file, DONE)) || isWaiting(file) || files.exists(of(file, DONE));
  }

  /** Returns the whole segments that are waiting to be archived, oldest first. */
  public List<String> waitingSegments() throws IOException {
    return waitingFiles().stream().filter(WalFiles::isSegment).toList();
  }

  /**
   * Returns the segments and history files that exist and are waiting to be archived, oldest first.
   */
  public List<String> waitingFiles() throws IOException {
    if (files.notExists(directory())) {
      return List.of();
    }
    return files.list(directory()).stream()
        .map(entry -> entry.getFileName().toString())
        .filter(name -> name.endsWith(READY))
        .map(name -> name.substring(0, name.length() - READY.length()))
        .filter(name -> WalFiles.isReadByRecovery(name) && !files.notExists(wal.resolve(name)))
        .sorted()
        .toList();
  }

  /** Counts the queued files, up to {@code enough}. */
  public long waiting(long enough) throws IOException {
    return files.list(directory()).stream()
        .filter(entry -> entry.toString().endsWith(READY))
        .limit(enough)
        .count();
  }

  private Path of(String file, String state) {
    return directory().resolve(file + state);
  }

  public Path directory() {
    return wal.resolve("archive_status");
  }
}
