package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.backup.BackgroundPush;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps WAL files of earlier timelines outside the data directory until they are archived (D3). A
 * standby removes old segments whether or not they are archived, and so do a rewind and a
 * reinitialization.
 *
 * <p>The files are hard links, so that a switchover does not wait for a backlog to be copied.
 * PostgreSQL must not overwrite them, so {@code wal_recycle} is off while the file {@link
 * Layout#unarchivedNote}, which names their directory, exists. If a file cannot be linked or
 * recycling cannot be turned off, the file is copied.
 *
 * <p>A kept file that was waiting for this node's own archiver has a {@code .ready} marker, as in
 * pg_wal. The other kept files came from a former primary, which may have archived them.
 *
 * <p>Source: XLogArchiveCheckDone in xlogarchive.c, and RemoveXlogFile in xlog.c.
 */
public final class UnarchivedWal {
  private static final Logger LOG = LoggerFactory.getLogger(UnarchivedWal.class);
  private static final String SUFFIX = "unarchived";
  private static final Duration STEP = Duration.ofMillis(1);
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final ServerContext server;
  private final Layout layout;
  private final PostgresFiles files;
  private final ArchiveStatus live;

  public UnarchivedWal(ServerContext server) {
    this.server = server;
    this.layout = server.layout();
    this.files = server.files();
    this.live = new ArchiveStatus(layout.wal(), files);
  }

  /** Returns the files in pg_wal that wait for the archiver. */
  public List<String> waiting() throws IOException {
    return live.waitingFiles();
  }

  /**
   * Keeps those files in the archiver's queue that a recovery along {@code history} would read, and
   * takes them out of that queue.
   */
  public void keepWaiting(TimelineHistory history) throws IOException {
    new BackgroundPush(layout).stop();
    List<String> needed = new ArrayList<>();
    for (String name : waiting()) {
      if (history.inherits(files, layout.wal().resolve(name))) {
        needed.add(name);
      }
    }
    if (!needed.isEmpty()) {
      keep(needed, true);
    }
  }

  /**
   * Keeps these files of pg_wal, which this node received from a former primary that may not have
   * archived them.
   */
  void keepReceived(List<String> names) throws IOException {
    // Skip files that are already kept. The archiver may be working on such a file, and only the
    // archiver may mark it as done.
    Path directory = directory();
    List<String> added =
        names.stream().filter(name -> !files.exists(directory.resolve(name))).toList();
    if (!added.isEmpty()) {
      keep(added, false);
    }
  }

  private synchronized void keep(List<String> names, boolean isMissing) throws IOException {
    ArchiveStatus kept = new ArchiveStatus(directory(), files);
    files.makeDirectory(kept.wal());
    files.makeDirectory(kept.directory());
    files.syncDirectoryOf(kept.wal());
    files.writeIfDifferent(layout.unarchivedNote(), kept.wal().toString());
    boolean mayLink = stopRecycling();
    for (String name : names) {
      if (!files.exists(kept.wal().resolve(name))) {
        if (isMissing) {
          kept.offer(name);
        }
        if (!mayLink || !link(name, kept.wal())) {
          copy(layout.wal().resolve(name), kept.wal().resolve(name));
        }
      }
    }
    files.syncDirectoryOf(kept.directory().resolve(names.getFirst()));
    files.syncDirectoryOf(kept.directory());
    live.settleAll(names);
    LOG.info("Keeping {} WAL files in {} until they are archived", names.size(), kept.wal());
  }

  private boolean link(String name, Path directory) throws IOException {
    try {
      new FileTrees(files).hardLink(layout.wal(), directory, Map.of(name, name));
      return true;
    } catch (FileSystemException impossible) {
      LOG.info("Copying {}, which cannot be linked: {}", name, Failure.describe(impossible));
      return false;
    }
  }

  /**
   * Copies a file. If that fails, the temporary file is deleted, so that it does not use up the
   * last free space.
   */
  private void copy(Path from, Path to) throws IOException {
    try {
      files.copy(from, to);
    } finally {
      files.deleteUnsynced(Path.of(to + ".tmp"));
    }
  }

  /**
   * Turns {@code wal_recycle} off. Returns false if that cannot be confirmed, for example because
   * another file overrides Regent's setting.
   */
  private boolean stopRecycling() throws IOException {
    server.config().writeSettings(Versions.of(layout));
    if (server.processes().postmaster().isEmpty()) {
      String altered = files.read(layout.data().resolve("postgresql.auto.conf")).orElse("");
      return !altered.toLowerCase(Locale.ROOT).contains("wal_recycle");
    }
    try (SqlSession session = server.sessions().fresh()) {
      String before = session.value("SELECT now() FROM pg_reload_conf()");
      return server
              .waits()
              .until(() -> session.isTrue(ServerContext.LOADED_SINCE, before), STEP, LIMIT)
          && session.value("SHOW wal_recycle").equals("off");
    } catch (JobFailed unknown) {
      LOG.info("Cannot check that wal_recycle is off: {}", unknown.getMessage());
      return false;
    }
  }

  /**
   * Replaces files in pg_wal that are hard links to kept files by copies, wherever pg_rewind would
   * overwrite them and thereby change the kept files too. That concerns the files that the rewind's
   * source has in its pg_wal, or may put back there in order to archive them.
   */
  public void protectFromRewind(SqlSession source) throws JobFailed, IOException {
    List<Path> kept = list();
    if (kept.isEmpty()) {
      return;
    }
    Set<String> theirs = new HashSet<>();
    source
        .rows(
            "SELECT name FROM pg_ls_waldir() UNION SELECT pg_ls_dir(pg_read_file("
                + "current_setting('data_directory') || ?, 0, 4096, true), true, false)",
            layout.suffixOf(layout.unarchivedNote()))
        .forEach(row -> theirs.add(row.getFirst()));
    for (Path file : kept) {
      Path original = layout.wal().resolve(name(file));
      if (theirs.contains(name(file)) && files.isSameFile(file, original)) {
        copy(original, original);
      }
    }
  }

  /**
   * Copies this kept file into pg_wal unless it is still linked there, so that PostgreSQL's
   * archiver can read it.
   */
  void putBack(Path file) throws IOException {
    Path original = layout.wal().resolve(name(file));
    if (!files.isSameFile(file, original)) {
      copy(file, original);
    }
  }

  boolean exists() {
    return files.exists(layout.unarchivedNote());
  }

  /** Returns the directory of the kept files, which is on the volume of pg_wal if possible. */
  public Path directory() throws IOException {
    Optional<String> noted = files.read(layout.unarchivedNote());
    if (noted.isPresent() && noted.get().endsWith(".regent_" + SUFFIX)) {
      return Path.of(noted.get());
    }
    Path wal = RelocatedDirectories.end(files, layout.wal());
    return files.isSymbolicLink(layout.wal()) && !RelocatedDirectories.isMountPoint(files, wal)
        ? Layout.beside(RelocatedDirectories.origin(files, layout.wal()), SUFFIX)
        : layout.sibling(SUFFIX);
  }

  /** Returns the kept files, oldest first. */
  List<Path> list() throws IOException {
    try {
      return files.list(directory()).stream()
          .filter(file -> WalFiles.isReadByRecovery(name(file)))
          .sorted()
          .toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  /**
   * Lists the kept files. Any of them that a killed daemon left in the archiver's queue is taken
   * off that queue by marking it as done in pg_wal.
   */
  synchronized List<Path> listForArchiving() throws IOException {
    List<Path> kept = list();
    live.settleAll(kept.stream().map(UnarchivedWal::name).toList());
    return kept;
  }

  /** Returns whether this node's own archiver had not archived the file. */
  boolean isKnownMissing(Path file) throws IOException {
    return new ArchiveStatus(directory(), files).isWaiting(name(file));
  }

  /** Deletes a file that no longer has to be kept. */
  synchronized void release(Path file) throws IOException {
    files.delete(file);
    new ArchiveStatus(directory(), files).withdraw(name(file));
  }

  /** Removes the directory if it holds no WAL, and lets PostgreSQL recycle segments again. */
  synchronized void removeIfEmpty() throws IOException {
    if (exists() && list().isEmpty()) {
      files.deleteTree(directory());
      files.delete(layout.unarchivedNote());
      server.config().writeSettings(Versions.of(layout));
      server.reloadUnanswered();
    }
  }

  /** Discards every segment that is waiting to be archived, at an operator's request (F8). */
  public synchronized void discard() throws IOException {
    live.settleAll(live.waitingSegments());
    for (Path file : list()) {
      if (WalFiles.isSegment(name(file))) {
        release(file);
      }
    }
    removeIfEmpty();
  }

  static String name(Path file) {
    return String.valueOf(file.getFileName());
  }
}
