package dev.regent.agent.engine.postgres;

import dev.regent.agent.engine.postgres.archive.UnarchivedWal;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.JobRunner;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import java.io.IOException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The replaced data directories and unarchived WAL that Regent retains. Regent does not delete them
 * by itself when space runs low, except for a replaced directory whose room a new base backup needs
 * (F8).
 */
public record KeptFiles(ServerContext server, JobRunner jobs, UnarchivedWal unarchived) {
  public static final String UNARCHIVED_WAL = "unarchived-wal";

  /**
   * Returns the replaced data directories, and the directory of unarchived WAL that was set aside
   * because it is not in the current history, as after a restore.
   */
  public List<Path> directories() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path place : server.layout().places()) {
      for (Path sibling : server.files().siblings(place)) {
        if (Stream.of(DataDirectory.KEPT, "unarchived_aside")
                .anyMatch(
                    name -> sibling.toString().startsWith(Layout.beside(place, name).toString()))
            && server.files().isDirectory(sibling, LinkOption.NOFOLLOW_LINKS)) {
          found.add(sibling);
        }
      }
    }
    return found;
  }

  /** Returns the size in bytes of each retained directory, by path, and of the unarchived WAL. */
  public SortedMap<String, Long> sizes() throws IOException {
    SortedMap<String, Long> sizes = new TreeMap<>();
    for (Path directory : directories()) {
      sizes.put(directory.toString(), server.files().sizeOfTree(directory));
    }
    long wal = waitingBytes() + server.files().sizeOfTree(unarchived.directory());
    if (wal > 0) {
      sizes.put(UNARCHIVED_WAL, wal);
    }
    return sizes;
  }

  /** Returns the size of the segments in pg_wal that are waiting for the archiver. */
  public long waitingBytes() throws IOException {
    Path wal = server.layout().wal();
    List<String> waiting = new ArchiveStatus(wal, server.files()).waitingSegments();
    return waiting.isEmpty()
        ? 0
        : waiting.size() * server.files().size(wal.resolve(waiting.getLast()));
  }

  /**
   * Deletes the directory or the unarchived WAL that has this name in {@link #sizes}. The next
   * checkpoint removes discarded segments from pg_wal.
   */
  public void delete(String name) throws IOException {
    if (name.equals(UNARCHIVED_WAL)) {
      unarchived.discard();
      return;
    }
    Path kept =
        directories().stream()
            .filter(one -> one.toString().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new IOException(
                    "Regent keeps no %s on this node; see regent space".formatted(name)));
    jobs.deleteKept(DataDirectory.of(server), kept);
  }
}
