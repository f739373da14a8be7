package dev.regent.agent.engine.postgres.upgrade.online;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.side.SideServer;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.standby.NodeFiles;
import dev.regent.agent.engine.postgres.upgrade.DatabaseFiles;
import dev.regent.agent.engine.postgres.upgrade.NewConfiguration;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.Room;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of the copy ({@link CopyServer}), which has the major version that clients are not
 * using. They lie beside the live server's files: its data directory, each tablespace, and {@code
 * pg_wal} if that is a link.
 */
record CopyDirectory(ServerContext live, int major) {
  private static final Duration SYNC_LIMIT = Duration.ofHours(12);

  /**
   * The extra free space that a copy requires, because the live server and the copy both write WAL
   * and must not fill the volume.
   */
  private static final long SPARE_BYTES = 1L << 30;

  Path path() throws IOException {
    return live.layout().sibling(Layout.versionSuffix(major));
  }

  /** Where the copy lies until it is complete. */
  Path draft() throws IOException {
    return live.layout().sibling(Layout.versionSuffix(major) + "_draft");
  }

  boolean exists() throws IOException {
    return files().isDirectory(path());
  }

  /** Returns the place of each tablespace in a new copy, by the tablespace's name. */
  Map<String, Path> tablespaces() throws JobFailed, IOException {
    Map<String, Path> places = new TreeMap<>();
    try (SqlSession session = live.sessions().fresh()) {
      for (var location : locations(session).entrySet()) {
        places.put(location.getKey(), beside(location.getValue()));
      }
    }
    return places;
  }

  /** Returns the location of each of a server's tablespaces, by name. */
  static Map<String, Path> locations(SqlSession server) throws JobFailed {
    return server
        .rows("SELECT spcname, pg_tablespace_location(oid) FROM pg_tablespace WHERE oid >= 16384")
        .stream()
        .collect(Collectors.toMap(List::getFirst, row -> Path.of(row.getLast())));
  }

  /**
   * Returns the directory for a new copy's WAL if the live server's pg_wal is a link. Otherwise the
   * copy's WAL stays in its data directory.
   */
  Optional<Path> wal() throws IOException {
    Path link = live.layout().wal();
    return files().isSymbolicLink(link) ? Optional.of(beside(link)) : Optional.empty();
  }

  private Path beside(Path location) throws IOException {
    return Layout.beside(
        RelocatedDirectories.origin(files(), location), Layout.versionSuffix(major));
  }

  /** Returns which volume is too small for a new copy, if any is. */
  Optional<String> lackOfSpace() throws IOException {
    return Room.lacking(needs())
        .map(need ->
            "the copy needs %d MB in %s, but only %d MB are free; free some space"
                .formatted(need.bytes() >> 20, need.place(), need.usable() >> 20));
  }

  /** Returns the bytes that a new copy needs in each of its directories. */
  Map<Path, Long> needs() throws IOException {
    Path data = live.layout().data();
    Map<Path, Long> needs = new LinkedHashMap<>();
    needs.put(path(), files().sizeOfTree(data.resolve("base")));
    for (Path link : files().list(data.resolve("pg_tblspc"))) {
      needs.put(beside(link), files().sizeOfTree(RelocatedDirectories.end(files(), link)));
    }
    needs.merge(wal().orElse(path()), SPARE_BYTES, Long::sum);
    return needs;
  }

  /**
   * Copies this node's configuration into the draft, syncs the draft to disk, and renames it so
   * that it becomes the copy.
   */
  void complete(Path binaries, Path run) throws JobFailed, IOException {
    configure(draft(), binaries, run);
    DataDirectory.of(live).mark(draft());
    List<String> sync = new ArrayList<>(List.of("sync", "--file-system", draft().toString()));
    outside().forEach(place -> sync.add(place.toString()));
    live.helpers().runBeside(Tool.other("sync"), sync, "", SYNC_LIMIT);
    files().rename(draft(), path());
  }

  /**
   * Brings the copy's configuration files up to date. Fails if the copy could not become the live
   * server, because its version rejects a setting or because the live data directory cannot be
   * replaced by a rename.
   */
  void refreshConfiguration(Path binaries, Path run) throws JobFailed, IOException {
    DataDirectory.of(live).requirePlace();
    try {
      files().makeDirectory(draft());
      configure(draft(), binaries, run);
    } finally {
      files().deleteTree(draft());
    }
    configure(path(), binaries, run);
    DatabaseFiles.linkOperatorsDirectories(files(), live.layout().data(), path());
  }

  private void configure(Path target, Path binaries, Path run) throws JobFailed, IOException {
    new NodeFiles(DataDirectory.of(live)).copyWithConfiguration(target);
    var _ = new NewConfiguration(live, binaries, major).write(target, run.resolve("trial"));
  }

  private List<Path> outside() throws JobFailed, IOException {
    return Stream.concat(tablespaces().values().stream(), wal().stream()).toList();
  }

  /** Deletes an incomplete copy. */
  void deleteDraft() throws JobFailed, IOException {
    files().deleteTree(draft());
    if (!exists()) {
      for (Path place : outside()) {
        files().deleteTree(place);
      }
    }
  }

  void kill() throws IOException {
    SideServer.kill(files(), path());
  }

  /**
   * Deletes the copy. The tablespace and WAL directories that the operator created stay, without
   * this version's files.
   */
  void delete() throws JobFailed, IOException {
    if (exists()) {
      kill();
      // Rename the copy before deleting it, so that a crash cannot leave something that looks like
      // a complete copy.
      files().deleteTree(draft());
      files().rename(path(), draft());
    }
    new LinkedDirectories(live.layout()).deleteWith(draft());
    deleteDraft();
  }

  /**
   * Sets the copy aside instead of deleting it. It stays for the retention period of replaced
   * directories (D1).
   */
  void keep() throws IOException {
    if (exists()) {
      kill();
      new KeptVersion(live.layout(), major).setAside(path());
    }
  }

  private PostgresFiles files() {
    return live.files();
  }
}
