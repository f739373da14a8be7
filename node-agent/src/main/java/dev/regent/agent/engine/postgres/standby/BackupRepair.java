package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.DeltaRestore;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Repairs a standby by restoring one of Regent's own backups over its data directory. This is done
 * if it is faster than a base backup of the primary, or if no base backup fits beside the data
 * directory (D1). On a node without data, the backup is restored into an empty directory. The
 * standby then replays the archive and begins to stream.
 *
 * <p><b>Failure modes.</b> An interrupted repair is continued. After three failures it is given up,
 * and a base backup of the primary overwrites the directory. A lack of disk space is reported, and
 * does not count as a failure. Throughout the repair, {@link Overwrite} keeps the directory marked
 * as not intact, so that it is neither started nor promoted.
 */
record BackupRepair(BaseBackup copy, UpstreamServer upstream) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRepair.class);
  private static final int ATTEMPTS = 3;

  /**
   * The minimum time between two searches for a suitable backup. A search lists the whole archive,
   * so it is not repeated at every attempt to follow the primary.
   */
  private static final Duration SEARCH_PAUSE = Duration.ofMinutes(1);

  /**
   * How long to wait for the repository's keys, which a new node fetches at the same time as it
   * begins to follow the primary.
   */
  private static final Duration KEYS_LIMIT = Duration.ofSeconds(10);

  private static final Duration KEYS_STEP = Duration.ofMillis(50);

  /**
   * Tests whether the upstream has a backup repository. The file that describes the repository is
   * in the same directory of that node as the server's pg_hba.conf, so its path is derived from
   * {@code hba_file}.
   */
  private static final String HAS_REPOSITORY =
      "SELECT size IS NOT NULL"
          + " FROM pg_stat_file(regexp_replace(current_setting('hba_file'), '[^/]*$', ?), true)";

  /**
   * Returns the backup to begin a repair with, if the job permits changing the data directory in
   * place, and the repair is either faster than a base backup or needed for lack of space. The
   * caller must know that the primary's history contains all of this node's WAL, so that
   * overwriting the directory loses nothing.
   */
  Optional<DeltaRestore> find() throws JobFailed, IOException {
    if (isUnderWay() || !copy.job().remedy().allowsRewind() || !knowsRepository() || !maySearch()) {
      return Optional.empty();
    }
    CopyVolumes volumes = copy.volumes(upstream);
    boolean isNeeded = !volumes.fitsBeside(true);
    return (isNeeded || isWorthSearching(volumes)) && volumes.fitsInPlace()
        ? search(volumes, isNeeded)
        : Optional.empty();
  }

  /**
   * Restores a backup on a node without data, if that is faster than a copy of the primary. Such a
   * node has nothing to lose, so unlike in {@link #find}, the job need not permit changing the data
   * directory.
   *
   * @return whether the backup is in place
   */
  boolean restoreFirstCopy() throws JobFailed, IOException {
    String name = String.valueOf(server().layout().repository().getFileName());
    if (!copy.directory().isAbsent()
        || copy.job().toOtherSite()
        || !upstream.session().isTrue(HAS_REPOSITORY, name)
        || !maySearch()) {
      return false;
    }
    CopyVolumes volumes = copy.volumes(upstream);
    if (!isWorthSearching(volumes)
        || !volumes.fitsInPlace()
        || !server().waits().until(this::knowsRepository, KEYS_STEP, KEYS_LIMIT)) {
      return false;
    }
    copy.directory().removeLeftovers();
    Optional<DeltaRestore> found = search(volumes, false);
    if (found.isEmpty() || !savePrimarysFiles()) {
      return false;
    }
    server().files().delete(failureNote());
    copy.createEmpty(upstream, volumes);
    return finish(found);
  }

  private boolean savePrimarysFiles() throws JobFailed, IOException {
    try {
      new NodeFiles(copy.directory()).saveFrom(upstream.session());
      return true;
    } catch (JobFailed.Sql unreadable) {
      if (upstream.session().isBroken()) {
        throw unreadable;
      }
      LOG.warn("The new copy does not come from the backups: {}", unreadable.getMessage());
      return false;
    }
  }

  private boolean knowsRepository() {
    return server().files().exists(server().layout().repository());
  }

  private boolean maySearch() throws IOException {
    return !RegentSettings.isDelayed(server().layout()) && !hasJustSearched();
  }

  /**
   * Returns whether a repair from the backups could be faster than a copy. It is never chosen for
   * speed if the operator has configured a {@code copy-program}, which takes precedence.
   */
  private boolean isWorthSearching(CopyVolumes volumes) throws JobFailed {
    return server().settings().copyProgram().isEmpty() && choice(volumes).canBeFaster();
  }

  private Optional<DeltaRestore> search(CopyVolumes volumes, boolean isNeeded)
      throws JobFailed, IOException {
    try {
      DeltaRestore found = isNeeded ? choice(volumes).choose() : choice(volumes).chooseIfFaster();
      if (!volumes.forBackup(found.backup().databaseBytes()).fitsInPlace()) {
        throw new BackupFailed("the backup is larger than the database, and does not fit here");
      }
      return Optional.of(found);
    } catch (BackupFailed unusable) {
      requireNotCancelled();
      LOG.atLevel(isNeeded ? Level.WARN : Level.INFO)
          .log("The new copy does not come from the backups: {}", unusable.reason());
      server().files().write(searchNote(server()), "");
      return Optional.empty();
    }
  }

  private RepairChoice choice(CopyVolumes volumes) {
    return new RepairChoice(server(), upstream, volumes.sizes());
  }

  boolean isUnderWay() throws IOException {
    return copy.directory().isNotIntactFor(DataDirectory.BEING_REPAIRED);
  }

  /**
   * Saves the files that must survive the repair, such as this node's certificates and
   * configuration files, and marks the data directory for overwriting. {@link #finish} then repairs
   * it.
   */
  void begin() throws JobFailed, IOException {
    server().files().delete(searchNote(server()));
    server().files().delete(failureNote());
    new NodeFiles(copy.directory()).saveWithConfiguration();
    overwrite().prepareRepair();
  }

  /** Returns whether the backup is in place. If not, the caller must copy the primary. */
  boolean finish(Optional<DeltaRestore> chosen) throws JobFailed, IOException {
    CopyVolumes volumes = copy.volumes(upstream);
    volumes.requireRoomInPlace();
    RepairChoice choice = choice(volumes);
    try {
      DeltaRestore restore = chosen.isPresent() ? chosen.get() : choice.choose();
      volumes.forBackup(restore.backup().databaseBytes()).makeRoomInPlace();
      LOG.info("Restoring the backup {} into the data directory", restore.backup().label());
      overwrite().prepareRepair();
      overwrite().unlinkWal();
      restore.run(choice.tablespaces());
      overwrite().relinkWal();
      makeStandby(restore);
      return true;
    } catch (BackupFailed failed) {
      requireNotCancelled();
      overwrite().relinkWal();
      volumes.requireRoomInPlace();
      retryUnlessExhausted(failed);
      return false;
    }
  }

  private void makeStandby(DeltaRestore restore) throws JobFailed, IOException {
    Path data = server().layout().data();
    NodeFiles own = new NodeFiles(copy.directory());
    own.restoreWithConfiguration();
    Path auto = data.resolve("postgresql.auto.conf");
    String line =
        "\nrestore_command = %s\n".formatted(Quote.setting(restore.tool().restoreCommand(data)));
    server().files().write(auto, server().files().read(auto).orElse("") + line);
    copy.directory().mark(data);
    DiscardCheck.inheritLists(server().layout(), upstream);
    server().files().write(Layout.restoredMarker(data), "");
    copy.directory().markNotIntact(BaseBackup.FRESH);
    own.discard();
    server().files().delete(failureNote());
  }

  private void retryUnlessExhausted(BackupFailed failed) throws JobFailed, IOException {
    // The note has one character for each failure.
    String failures = server().files().read(failureNote()).orElse("") + "x";
    if (failures.length() < ATTEMPTS) {
      server().files().write(failureNote(), failures);
      throw JobFailed.retry(
          ProblemCode.NOT_INTACT,
          ("the repair from the backups failed: %s; Regent continues it, and copies %s"
                  + " after %d failures")
              .formatted(failed.reason(), upstream.upstream().node(), ATTEMPTS));
    }
    LOG.warn(
        "Copying the primary, because the repair from the backups failed: {}", failed.reason());
    server().files().delete(failureNote());
  }

  private static void requireNotCancelled() throws JobFailed {
    if (Thread.currentThread().isInterrupted()) {
      throw JobFailed.retry(ProblemCode.CANCELLED, "the repair from the backups was cancelled");
    }
  }

  private boolean hasJustSearched() throws IOException {
    return server().files().exists(searchNote(server()))
        && Duration.between(server().files().modified(searchNote(server())), Instant.now())
                .abs()
                .compareTo(SEARCH_PAUSE)
            < 0;
  }

  /**
   * Returns the file that records an unsuccessful search for a backup. It exists until a repair
   * begins or a copy is in place.
   */
  static Path searchNote(ServerContext server) {
    return server.layout().run().resolve("repair_searched");
  }

  private Path failureNote() throws IOException {
    return server().layout().sibling("repair_failures");
  }

  private Overwrite overwrite() {
    return new Overwrite(server(), copy.directory());
  }

  private ServerContext server() {
    return copy.server();
  }
}
