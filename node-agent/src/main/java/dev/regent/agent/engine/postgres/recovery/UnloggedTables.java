package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.RelationDirectories;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.ShutdownCheckpoint;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the rows of unlogged tables through a clean restart of the primary. Every start goes
 * through recovery (H1), which deletes the forks of each relation that has an initialization fork,
 * and at its end replaces them with that fork.
 *
 * <p>The files therefore get a second name before the start. If the server is promoted without
 * having replayed anything, they get their names back, and their initialization forks are hidden
 * during the promotion. In every other case PostgreSQL resets the tables as usual.
 *
 * <p>A marker exists as long as any file may have such a name. It holds the position of the
 * shutdown checkpoint while the kept files are complete, and is otherwise empty or says that the
 * rows are outdated.
 */
public record UnloggedTables(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(UnloggedTables.class);

  /** Base backups, pg_rewind and pg_checksums skip names that begin with pgsql_tmp. */
  private static final String ASIDE = "pgsql_tmp_regent_";

  private static final String INIT = "_init";
  private static final String OUTDATED = "outdated";
  private static final Pattern FORK = Pattern.compile("(\\d+)(?:_fsm|_vm)?(?:\\.\\d+)?");
  private static final Lsn FIRST_UNLOGGED_LSN = new Lsn(1000);
  private static final Duration COUNTING = Duration.ofSeconds(15);

  /**
   * Keeps the files of a server that is about to start, if it was a primary and stopped cleanly.
   */
  void keep() throws IOException {
    interruptPromotion();
    Optional<ShutdownCheckpoint> clean = ShutdownCheckpoint.read(files(), server.layout().data());
    if (clean.isEmpty() || files().read(marker()).filter(OUTDATED::equals).isPresent()) {
      return;
    }
    discard();
    try {
      for (Path database : databases()) {
        keepIn(database);
      }
      if (files().exists(marker())) {
        files().write(marker(), clean.get().timeline().number() + " " + clean.get().start());
      }
    } catch (IOException failed) {
      LOG.warn("Unlogged tables will be empty, because: {}", Failure.describe(failed));
      discard();
    }
  }

  /**
   * Has the next promotion empty the tables, for a server whose rows date from before another one
   * served the clients.
   */
  public void markOutdated() throws IOException {
    files().write(marker(), OUTDATED);
  }

  private void keepIn(Path database) throws IOException {
    Set<String> unlogged =
        files().list(database, file -> name(file).endsWith(INIT)).stream()
            .map(file -> name(file).replace(INIT, ""))
            .collect(Collectors.toSet());
    if (unlogged.isEmpty()) {
      return;
    }
    files().writeIfDifferent(marker(), "");
    for (Path file : files().list(database, one -> unlogged.contains(relationOf(name(one))))) {
      files().hardLinkUnsynced(file, ASIDE + name(file));
    }
    files().syncDirectoryOf(database.resolve(ASIDE));
  }

  /** Puts the files back if they still fit the WAL. All received WAL must have been replayed. */
  public void beginPromotion() throws JobFailed, IOException {
    if (!files().exists(marker())) {
      return;
    }
    interruptPromotion();
    if (server.isStarting() || !isAtShutdown() || !continueLsns()) {
      return;
    }
    for (Path kept : aside(false)) {
      String name = original(kept);
      Path init = kept.resolveSibling(relationOf(name) + INIT);
      if (files().exists(init)) {
        files().renameUnsynced(init, init.resolveSibling(ASIDE + name(init)));
      }
      files().hardLinkUnsynced(kept, name);
    }
  }

  private boolean isAtShutdown() throws JobFailed, IOException {
    String[] noted = files().read(marker()).orElse("").split(" ", -1);
    if (noted.length < 2) {
      return false;
    }
    TimelineId timeline = new TimelineId(Integer.parseInt(noted[0]));
    Lsn checkpoint = Lsn.parse(noted[1]);
    WalPosition end = server.end();
    var wal = new WalFiles(server.layout().wal(), FlushPosition.segmentBytes(server.sql()));
    return end.timeline().equals(timeline)
        && end.lsn().bytesSince(checkpoint) < WalFiles.PAGE
        && end.lsn().equals(wal.endOfRecord(files(), timeline, checkpoint));
  }

  /** Continues the counter from which unlogged indexes take their LSNs; see unlogged_lsn.c. */
  private boolean continueLsns() throws JobFailed, IOException {
    Lsn reached = ControlFile.read(server).unloggedLsn();
    if (FIRST_UNLOGGED_LSN.isAtLeast(reached)) {
      return true;
    }
    try {
      // This fails without the library, whereas SET would create a placeholder.
      server.sql().run("SHOW regent.unlogged_lsn");
      server.sql().runWithin(COUNTING, "SET regent.unlogged_lsn = ?", reached.value());
      return true;
    } catch (JobFailed.Sql failed) {
      LOG.warn(
          "Unlogged tables will be empty, because the commit library cannot keep their indexes: {}",
          SqlSession.briefly(failed));
      return false;
    }
  }

  /** Takes back {@link #beginPromotion} for a server that is still in recovery, or is stopped. */
  public void interruptPromotion() throws IOException {
    if (!files().exists(marker())) {
      return;
    }
    for (Path kept : aside(false)) {
      String name = original(kept);
      if (files().exists(kept.resolveSibling(ASIDE + relationOf(name) + INIT))) {
        files().deleteUnsynced(kept.resolveSibling(name));
      }
    }
    showInitializationForks();
  }

  /** Deletes the second names, once the server has been promoted or follows a primary. */
  public void discard() throws IOException {
    if (!files().exists(marker())) {
      return;
    }
    showInitializationForks();
    files().writeIfDifferent(marker(), "");
    for (Path kept : aside(false)) {
      files().deleteUnsynced(kept);
    }
    files().delete(marker());
  }

  private void showInitializationForks() throws IOException {
    List<Path> hidden = aside(true);
    for (Path init : hidden) {
      files().renameUnsynced(init, init.resolveSibling(original(init)));
    }
    for (Path entry : hidden.stream().map(one -> one.resolveSibling(ASIDE)).distinct().toList()) {
      files().syncDirectoryOf(entry);
    }
  }

  /** Returns the hidden initialization forks, or the kept files of the other forks. */
  private List<Path> aside(boolean isInit) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path database : databases()) {
      found.addAll(
          files()
              .list(
                  database,
                  file -> name(file).startsWith(ASIDE) && name(file).endsWith(INIT) == isInit));
    }
    return found;
  }

  private List<Path> databases() throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path tablespace : RelationDirectories.tablespaces(server.layout())) {
      found.addAll(files().list(tablespace, entry -> name(entry).matches("\\d+")));
    }
    return found;
  }

  /** Returns the relation of a file that is not an initialization fork, or an empty text. */
  private static String relationOf(String name) {
    Matcher fork = FORK.matcher(name);
    return fork.matches() ? fork.group(1) : "";
  }

  private static String original(Path aside) {
    return name(aside).substring(ASIDE.length());
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private Path marker() {
    return server.layout().data().resolve(".regent_unlogged");
  }

  private PostgresFiles files() {
    return server.files();
  }
}
