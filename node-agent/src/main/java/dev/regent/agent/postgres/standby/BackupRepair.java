package dev.regent.agent.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.postgres.backup.BackupFailed;
import dev.regent.agent.postgres.backup.DeltaRestore;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.server.DataDirectory;
import dev.regent.agent.postgres.server.RegentSettings;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.sql.Quote;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a standby in place from the managed backups, if a copy does not fit beside it (D1). The
 * result is a restored backup, which replays the archive and then streams, as after {@link
 * BackupCopy}.
 *
 * <p><b>Failure modes.</b> An interrupted repair is continued. After three failures it is given up,
 * and the primary is copied in place. The directory is an {@link Overwrite} throughout.
 */
record BackupRepair(BaseBackup copy, UpstreamServer upstream) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupRepair.class);
  private static final int ATTEMPTS = 3;

  /** A search lists the whole archive, so it is not repeated at every attempt to follow. */
  private static final Duration SEARCH_PAUSE = Duration.ofMinutes(1);

  /**
   * Returns the backup to begin a repair with, if one is needed and permitted. The caller must know
   * that the primary's history contains all of this node's WAL.
   */
  Optional<DeltaRestore> find() throws JobFailed, IOException {
    Job.Follow job = copy.job();
    if (isUnderWay()
        || !job.remedy().allowsRewind()
        || RegentSettings.isDelayed(server().layout())
        || !server().files().exists(server().layout().repository())
        || hasJustSearched()) {
      return Optional.empty();
    }
    CopyVolumes volumes = copy.volumes(upstream);
    if (volumes.fits(true) || !volumes.fitsInPlace()) {
      return Optional.empty();
    }
    try {
      return Optional.of(new RepairChoice(server(), upstream, volumes.sizes()).choose());
    } catch (BackupFailed unusable) {
      requireNotCancelled();
      LOG.warn("This standby cannot be repaired from the backups: {}", unusable.reason());
      server().files().write(searchNote(), "");
      return Optional.empty();
    }
  }

  boolean isUnderWay() throws IOException {
    return copy.directory().isNotIntactFor(DataDirectory.BEING_REPAIRED);
  }

  /** Gives up the data directory, which {@link #finish} then repairs. */
  void begin() throws JobFailed, IOException {
    server().files().delete(searchNote());
    server().files().delete(failureNote());
    new NodeFiles(copy.directory()).saveWithConfiguration();
    overwrite().prepareRepair();
  }

  /** Returns whether the backup is in place. If not, the caller must copy the primary. */
  boolean finish(Optional<DeltaRestore> chosen) throws JobFailed, IOException {
    CopyVolumes volumes = copy.volumes(upstream);
    RepairChoice choice = new RepairChoice(server(), upstream, volumes.sizes());
    try {
      DeltaRestore restore = chosen.isPresent() ? chosen.get() : choice.choose();
      LOG.info("Repairing the data directory from the backup {}", restore.backup().label());
      overwrite().prepareRepair();
      overwrite().unlinkWal();
      restore.run(choice.tablespaces());
      overwrite().relinkWal();
      makeStandby(restore);
      return true;
    } catch (BackupFailed failed) {
      requireNotCancelled();
      overwrite().relinkWal();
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
    new LostWalCheck(server(), upstream).inherit();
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
    return server().files().exists(searchNote())
        && Duration.between(server().files().modified(searchNote()), Instant.now())
                .abs()
                .compareTo(SEARCH_PAUSE)
            < 0;
  }

  private Path searchNote() {
    return server().layout().run().resolve("repair_searched");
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
