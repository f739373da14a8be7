package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Unarchived WAL that does not belong to the current history, as after a restore or a major
 * upgrade. Regent neither archives nor deletes it (D3).
 */
public record SetAsideWal(Layout layout) {
  public Path directory() throws IOException {
    return layout.sibling("unarchived_aside");
  }

  /** Takes the unarchived segments out of a replaced data directory that is to be deleted. */
  public void takeFrom(Path replaced) throws IOException {
    ArchiveStatus status = new ArchiveStatus(replaced.resolve("pg_wal"), layout.files());
    // Take nothing if the replaced directory links to the pg_wal that the live server uses.
    if (!layout.files().isSameFile(status.wal(), layout.wal())) {
      for (String name : status.waitingFiles()) {
        take(status.wal().resolve(name));
      }
    }
  }

  /**
   * Moves a file into the directory. Two major versions may use the same file name, so a duplicate
   * gets a number as a suffix.
   */
  public void take(Path file) throws IOException {
    PostgresFiles files = layout.files();
    String name = String.valueOf(file.getFileName());
    files.makeDirectory(directory());
    files.syncDirectoryOf(directory());
    Path target = directory().resolve(name);
    for (int number = 2; files.exists(target); number++) {
      target = directory().resolve(name + "." + number);
    }
    // The file is copied and not renamed, because it may be on another volume, or be a hard link to
    // a segment that PostgreSQL will recycle.
    files.copy(file, target);
    files.delete(file);
  }
}
