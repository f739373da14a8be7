package dev.regent.agent.postgres.restore;

import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.os.Volumes;
import dev.regent.agent.postgres.backup.Backup;
import dev.regent.agent.postgres.backup.BackupFailed;
import dev.regent.agent.postgres.backup.PgBackRest;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.layout.RelocatedDirectories;
import dev.regent.agent.process.Killer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The files of a restored copy. They lie beside the live server's: its data directory, each
 * tablespace, and {@code pg_wal} if that is a link.
 */
record CopyFiles(Layout live, String name) {
  private static final Duration KILL_LIMIT = Duration.ofSeconds(30);

  /** Replay needs room for WAL, and the live server must not find its volume full. */
  private static final long SPARE_BYTES = 256L << 20;

  Path directory() throws IOException {
    return live.sibling(name);
  }

  Path run() {
    return live.run().resolve(name);
  }

  /** Says how far the copy has been replayed, for as long as it can be started again. */
  Path targetNote() throws IOException {
    return live.sibling(name + "_target");
  }

  /** Lists the directories that the copy has outside its own. */
  private Path outsideNote() throws IOException {
    return live.sibling(name + "_outside");
  }

  /** Restores a backup. Files that an earlier copy has in common with it are not fetched again. */
  void restore(PgBackRest tool, Backup backup) throws JobFailed, IOException, BackupFailed {
    kill();
    files().delete(targetNote());
    boolean isReusable =
        files().exists(directory().resolve("PG_VERSION"))
            && outside().stream().noneMatch(files()::exists);
    if (!isReusable) {
      delete();
    }
    files().makeDirectory(directory());
    List<String> options = relocations();
    if (isReusable) {
      options.add("--delta");
    }
    try {
      tool.restore(backup.label(), directory(), options, _ -> {});
    } catch (BackupFailed failed) {
      if (!failed.reason().contains("unable to remap invalid tablespace")) {
        throw failed;
      }
      // Replaying its creation would write into the live server's directory.
      throw RestoredCopy.failed(
          "a tablespace was created after the backup %s, and the copy would share its directory"
                  .formatted(backup.label())
              + " with the live server; restore on another machine with regent setup"
              + " --from-backup");
    }
  }

  /** Refuses a backup that does not fit. Tablespaces on other volumes are left to pgBackRest. */
  void requireSpace(Backup backup) throws JobFailed, IOException {
    long bytes = backup.databaseBytes() + SPARE_BYTES;
    if (files().isDirectory(directory())) {
      bytes -= files().sizeOfTree(directory());
    }
    for (Path link : tablespaces()) {
      bytes -= files().sizeOfTree(RelocatedDirectories.end(files(), link));
    }
    Optional<Volumes.Need> lack = Volumes.tooSmall(Map.of(directory(), bytes));
    if (lack.isPresent()) {
      throw RestoredCopy.failed(
          "the copy needs %d MB in %s, but only %d MB are free; free some space, or use --node"
              .formatted(bytes >> 20, lack.get().place(), lack.get().usable() >> 20));
    }
  }

  /** Returns pgBackRest's options that keep the copy out of the live server's directories. */
  private List<String> relocations() throws IOException {
    List<Path> outside = new ArrayList<>(List.of(unused(Layout.beside(live.place(), "spaces"))));
    List<String> options = new ArrayList<>(List.of("--tablespace-map-all=" + outside.getLast()));
    for (Path link : tablespaces()) {
      outside.add(besideTargetOf(link));
      options.add("--tablespace-map=" + link.getFileName() + "=" + outside.getLast());
    }
    if (files().isSymbolicLink(live.wal())) {
      outside.add(besideTargetOf(live.wal()));
      options.add("--link-map=pg_wal=" + outside.getLast());
    }
    files()
        .write(
            outsideNote(), outside.stream().map(Path::toString).collect(Collectors.joining("\0")));
    return options;
  }

  private List<Path> tablespaces() throws IOException {
    Path links = live.data().resolve("pg_tblspc");
    return files().isDirectory(links)
        ? files().list(links).stream().filter(files()::isSymbolicLink).toList()
        : List.of();
  }

  private Path besideTargetOf(Path link) throws IOException {
    Path origin = RelocatedDirectories.origin(files(), link);
    Path place = unused(origin.resolveSibling(origin.getFileName() + ".regent"));
    files().makeDirectory(place);
    return place;
  }

  private Path unused(Path prefix) {
    int number = 1;
    while (files().exists(Path.of(prefix + "_" + name + "_" + number))) {
      number++;
    }
    return Path.of(prefix + "_" + name + "_" + number);
  }

  private List<Path> outside() throws IOException {
    return Arrays.stream(files().read(outsideNote()).orElse("").split("\0", -1))
        .filter(place -> !place.isEmpty())
        .map(Path::of)
        .toList();
  }

  /** Leaves the directories outside the copy to the data directory that it has become. */
  void release() throws IOException {
    files().delete(outsideNote());
  }

  void kill() throws JobFailed, IOException {
    List<Long> left =
        files().account().killAll(directory(), Killer.Manner.QUIT_THEN_KILL, KILL_LIMIT).left();
    if (!left.isEmpty()) {
      throw RestoredCopy.failed("the processes %s of the copy cannot be killed".formatted(left));
    }
  }

  /** Deletes the copy. Its log stays. */
  void delete() throws JobFailed, IOException {
    kill();
    files().delete(targetNote());
    files().deleteTree(directory());
    for (Path place : outside()) {
      files().deleteTree(place);
    }
    release();
  }

  private PostgresFiles files() {
    return live.files();
  }
}
