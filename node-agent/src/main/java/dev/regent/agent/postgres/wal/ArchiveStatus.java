package dev.regent.agent.postgres.wal;

import dev.regent.agent.os.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * What PostgreSQL's archiver still has to do: it archives each file of pg_wal that has a {@code
 * .ready} beside it in {@code archive_status}, histories first and lower numbers first, and calls
 * that {@code .done} afterwards. It expects that others change these files too.
 *
 * <p>Source: pgarch.c, xlogarchive.c; the same in 13 to 18.
 */
public record ArchiveStatus(Path wal, PostgresFiles files) {
  private static final String READY = ".ready";
  private static final String DONE = ".done";

  /** Has a file archived, unless the archiver knows it. */
  public void offer(String file) throws IOException {
    if (!isKnown(file)) {
      // The server may offer it at the same moment.
      files.createIfMissing(of(file, READY));
    }
  }

  /** Has a file archived that counts as archived. */
  public void offerAgain(String file) throws IOException {
    if (files.exists(of(file, DONE))) {
      files.rename(of(file, DONE), of(file, READY));
    } else {
      offer(file);
    }
  }

  /** The archiver does not try this file any more, and it does not count as archived. */
  public void withdraw(String file) throws IOException {
    files.deleteUnsynced(of(file, READY));
  }

  /** Counts as archived from now on. */
  public void settle(String file) throws IOException {
    offer(file);
    files.rename(of(file, READY), of(file, DONE));
  }

  /** Makes those of the files that wait count as archived, with one sync for all of them. */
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

  /** Looks twice for the end state, since the archiver may rename in between. */
  boolean isKnown(String file) {
    return files.exists(of(file, DONE)) || isWaiting(file) || files.exists(of(file, DONE));
  }

  /** Returns the whole segments that wait, oldest first. */
  public List<String> waitingSegments() throws IOException {
    return waitingFiles().stream().filter(WalFiles::isSegment).toList();
  }

  /** Returns the segments and history files that exist and wait, oldest first. */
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

  /** How many files wait; {@code enough} when there are more. */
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
