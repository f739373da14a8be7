package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.PendingDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.side.SideServer;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.Room;
import dev.regent.agent.linux.files.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files of a {@link RestoredCopy}. Each of its directories lies beside the live server's
 * counterpart: the data directory, each tablespace, and {@code pg_wal} if that is a link.
 */
record CopyFiles(Layout live, String name) {

  /** The extra space that replay needs for WAL. */
  private static final long SPARE_BYTES = 256L << 20;

  Path directory() throws IOException {
    return live.sibling(name);
  }

  Path run() {
    return live.run().resolve(name);
  }

  /**
   * Returns the file that records the backup, the timeline and the target of the copy's replay. It
   * exists for as long as the copy can be started again.
   */
  Path targetNote() throws IOException {
    return live.sibling(name + "_target");
  }

  private PendingDirectories outside() throws IOException {
    return new PendingDirectories(live, live.sibling(name + "_outside"));
  }

  /**
   * Restores a backup into the copy's directory. If an earlier copy is still there and has no
   * tablespace or WAL directory elsewhere, its files that match the backup are not fetched again.
   *
   * @param mapped the directories that the operator has chosen for tablespaces, by OID
   */
  void restore(PgBackRest tool, Backup backup, Map<String, Path> mapped)
      throws JobFailed, IOException, BackupFailed {
    SideServer.kill(files(), directory());
    // A killed server leaves this file behind, and pgBackRest would refuse the directory.
    files().deleteUnsynced(Layout.postmasterPid(directory()));
    files().delete(targetNote());
    boolean isReusable =
        files().exists(directory().resolve("PG_VERSION"))
            && outside().list().stream().noneMatch(files()::exists);
    if (!isReusable) {
      delete();
    }
    files().makeDirectory(directory());
    Path others = outside().create(live.place(), Layout.TABLESPACES + "_" + name + "_");
    List<String> options = relocations(others, mapped);
    if (isReusable) {
      options.add("--delta");
    }
    try {
      tool.restore(backup.label(), directory(), options, _ -> {});
      if (files().holdsNothing(others)) {
        files().delete(others);
      }
    } catch (BackupFailed failed) {
      if (!failed.reason().contains("unable to remap invalid tablespace")) {
        throw failed;
      }
      // pgBackRest was told to relocate a tablespace that the live server has and the backup lacks.
      // Replaying that tablespace's creation would write into the live server's directory.
      throw RestoredCopy.failed(
          "a tablespace was created after the backup %s, and the copy would share its directory"
                  .formatted(backup.label())
              + " with the live server; restore on another machine with regent setup"
              + " --from-backup");
    }
  }

  /**
   * Fails if there is not enough free space for the backup. Each tablespace is assumed to be as
   * large as it is on the live server.
   */
  void requireSpace(Backup backup, Map<String, Path> mapped) throws JobFailed, IOException {
    Map<Path, Long> needs = new LinkedHashMap<>();
    long rest = backup.databaseBytes();
    for (var origin : origins(mapped).entrySet()) {
      Path link = link(live.data(), origin.getKey());
      if (files().isDirectory(link)) {
        long bytes = Math.min(rest, sizeOfLive(link));
        needs.merge(Layout.beside(origin.getValue(), name), bytes, Long::sum);
        rest -= bytes;
      } else {
        // The live server does not have this tablespace, so its size is unknown. Assume that it
        // fills all free space on its volume, and that the rest of the backup goes elsewhere.
        rest -= Math.min(rest, Room.spare(origin.getValue()));
      }
    }
    needs.put(directory(), rest + SPARE_BYTES - files().sizeOfTree(directory()));
    for (Path earlier : outside().list()) {
      needs.put(earlier, -files().sizeOfTree(earlier));
    }
    Optional<Volumes.Need> lack = Room.lacking(needs);
    if (lack.isPresent()) {
      throw RestoredCopy.failed(
          ("the copy needs %d MB in %s, including what must stay free for the live server, but"
                  + " only %d MB are free; free some space, or use --node or --tablespace-map")
              .formatted(lack.get().bytes() >> 20, lack.get().place(), lack.get().usable() >> 20));
    }
  }

  private long sizeOfLive(Path link) throws IOException {
    long bytes = 0;
    for (Path entry :
        new LinkedDirectories(live).entriesOf(link, Versions.in(files(), live.data()))) {
      bytes += files().sizeOfTree(entry);
    }
    return bytes;
  }

  /** Returns pgBackRest's options that keep the copy out of the live server's directories. */
  private List<String> relocations(Path others, Map<String, Path> mapped) throws IOException {
    List<String> options = new ArrayList<>(List.of("--tablespace-map-all=" + others));
    for (var origin : origins(mapped).entrySet()) {
      Path place = outside().create(origin.getValue(), name + "_");
      options.add("--tablespace-map=" + origin.getKey() + "=" + place);
    }
    if (files().isSymbolicLink(live.wal())) {
      Path origin = RelocatedDirectories.origin(files(), live.wal());
      options.add("--link-map=pg_wal=" + outside().create(origin, name + "_"));
    }
    return options;
  }

  /**
   * Returns a path for each tablespace's OID. The copy's directory for that tablespace is created
   * beside this path, and is named after it.
   */
  private Map<String, Path> origins(Map<String, Path> mapped) throws IOException {
    Map<String, Path> origins = new TreeMap<>();
    for (Path link : RelocatedDirectories.linksIn(files(), live.data())) {
      if (!link.equals(live.wal())) {
        origins.put(String.valueOf(link.getFileName()), RelocatedDirectories.origin(files(), link));
      }
    }
    mapped.forEach((oid, chosen) -> origins.put(oid, chosen.resolve("tablespace_" + oid)));
    return origins;
  }

  /** Returns whether the existing copy has these tablespaces in the chosen directories. */
  boolean follows(Map<String, Path> mapped) throws IOException {
    for (var chosen : mapped.entrySet()) {
      if (!files()
          .isSameFile(link(directory(), chosen.getKey()).resolve(".."), chosen.getValue())) {
        return false;
      }
    }
    return true;
  }

  private static Path link(Path data, String oid) {
    return data.resolve("pg_tblspc").resolve(oid);
  }

  /**
   * Forgets the copy's tablespace and WAL directories without deleting them, because the copy has
   * become the data directory that owns them.
   */
  void release() throws IOException {
    outside().release();
  }

  /** Deletes the copy. Its log stays. */
  void delete() throws IOException {
    SideServer.kill(files(), directory());
    files().delete(targetNote());
    files().deleteTree(directory());
    outside().delete();
  }

  private PostgresFiles files() {
    return live.files();
  }
}
