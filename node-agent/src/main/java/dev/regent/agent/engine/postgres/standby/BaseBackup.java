package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.ReplicationClient;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.PendingDirectories;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.WalSenderLimit;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.linux.files.Room;
import dev.regent.config.settings.local.CopyTransfer;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a new copy of the upstream, normally with pg_basebackup, into a temporary directory, and
 * swaps it in once it is complete (D1). The old data directory is untouched until then, and is
 * normally kept afterwards. The exception is an {@link Overwrite}, which deletes the old files
 * before the copy begins.
 *
 * <p>The directories beside the data directory are {@code new} during the copy, {@code ready} once
 * it is complete, and {@code kept} for the replaced one. A data directory that is a mount point
 * cannot be renamed, so it can only be overwritten, and the copy is made inside it.
 *
 * <p><b>Failure modes.</b> After an interruption during the copy, the temporary directory and its
 * external tablespaces are removed, and the copy is taken again. The swap renames first the data
 * directory and then {@code ready}. After an interruption between these two renames, the data
 * directory is missing and {@code ready} exists, so {@code ready} is renamed into place.
 */
record BaseBackup(ServerContext server, DataDirectory directory, Job.Follow job) {
  private static final Logger LOG = LoggerFactory.getLogger(BaseBackup.class);
  static final Duration LIMIT = Duration.ofDays(2);
  static final String NEW = "new";
  static final String FRESH = "copied";

  /** Completes an interrupted swap. */
  void resume() throws JobFailed, IOException {
    overwrite().relinkWal();
    Path ready = server.layout().sibling("ready");
    if (!server.files().isDirectory(ready)) {
      return;
    }
    if (directory.isAbsent()) {
      moveIn(ready);
    } else if (overwrite().isUnderWay()) {
      swap(ready);
    } else {
      new LinkedDirectories(server.layout()).deleteWith(ready);
    }
  }

  /**
   * Returns whether the data directory is a complete copy that is not yet known to have reached
   * consistency.
   */
  boolean isFresh() throws IOException {
    return directory.isNotIntactFor(FRESH);
  }

  /**
   * Returns whether the data directory was restored from a backup and has not streamed yet. Such a
   * directory contains nothing that is not also in the backup or the WAL archive.
   */
  boolean isUnprovenBackup() throws IOException {
    return isFresh() && server.files().exists(Layout.restoredMarker(server.layout().data()));
  }

  /**
   * Takes a copy and swaps it in, leaving the server stopped. The copy comes from a standby in this
   * node's zone, from a backup that the operator's {@code copy-program} restores, or from the
   * upstream. If the present directory is itself a restored backup that could not follow the
   * primary, no backup is restored again.
   */
  void take(UpstreamServer upstream) throws JobFailed, IOException {
    String slot = PostgresSettings.slotOf(server.settings().node());
    upstream.ensureSlot(slot);
    if (!new NearbyCopy(this, upstream).isTaken()) {
      take(upstream, List.of("--slot=" + slot), !isUnprovenBackup());
    }
  }

  /**
   * Copies a standby. pg_basebackup uses a temporary replication slot, because nothing would drop a
   * permanent slot on that standby afterwards.
   */
  void takeFromStandby(UpstreamServer source) throws JobFailed, IOException {
    take(source, List.of(), false);
  }

  private void take(UpstreamServer upstream, List<String> slot, boolean fromBackup)
      throws JobFailed, IOException {
    upstream.requireNotExcluded();
    CopyVolumes volumes = volumes(upstream);
    if (!directory.isAbsent() && (overwrite().isUnderWay() || isBackupInTheWay(volumes))) {
      volumes.requireRoomInPlace();
      overwrite().empty();
    } else {
      directory.requirePlace();
    }
    volumes.makeRoom(keepsOld(), job);
    Path side = CopyVolumes.side(directory);
    try {
      fill(upstream, slot, volumes, fromBackup);
    } catch (JobFailed failed) {
      if (failed.code() == ProblemCode.NO_SPACE) {
        removeInterrupted();
      }
      throw failed;
    }
    requireSame(upstream, side);
    NodeFiles own = new NodeFiles(directory);
    own.save();
    own.restoreInto(side);
    directory.mark(side);
    putInPlace(side);
    server.files().deleteUnsynced(BackupRepair.searchNote(server));
  }

  private void putInPlace(Path side) throws JobFailed, IOException {
    if (directory.isMountPoint()) {
      overwrite().moveUp(side);
      outside().release();
      directory.markNotIntact(FRESH);
      new NodeFiles(directory).discard();
    } else {
      Path ready = server.layout().sibling("ready");
      server.files().rename(side, ready);
      outside().release();
      swap(ready);
    }
  }

  /**
   * Creates a minimal data directory on a node without data, so that {@link BackupRepair} can
   * restore a backup into it. The directory has the file that marks it as this database cluster's,
   * PG_VERSION, and empty tablespaces where a base backup would put them.
   */
  void createEmpty(UpstreamServer source, CopyVolumes volumes) throws JobFailed, IOException {
    directory.requirePlace();
    Path side = server.layout().sibling(NEW);
    server.files().makeDirectory(side);
    server.files().makeDirectory(side.resolve("pg_tblspc"));
    for (UpstreamServer.Tablespace tablespace : volumes.sizes().tablespaces()) {
      Path link = side.resolve("pg_tblspc").resolve(tablespace.oid());
      server.files().link(link, createLocation(tablespace, volumes));
    }
    String version = source.session().value("SELECT pg_read_file('PG_VERSION')");
    server.files().write(side.resolve("PG_VERSION"), version);
    directory.mark(side);
    directory.markNotIntact(DataDirectory.BEING_REPAIRED);
    directory.replaceAbsent(side);
    outside().release();
  }

  /**
   * Deletes this node's database files to make room for a copy of the source. Fails without
   * deleting them if the copy would not fit even then.
   */
  void giveUpOld(UpstreamServer source) throws JobFailed, IOException {
    volumes(source).requireRoomInPlace();
    overwrite().empty();
  }

  /**
   * Returns the space that a copy of the source needs. The remains of an interrupted copy are
   * deleted first, so that they do not count as used space.
   */
  CopyVolumes volumes(UpstreamServer source) throws JobFailed, IOException {
    directory.requirePlaceToOverwrite();
    removeInterrupted();
    return new CopyVolumes(server, directory, source.sizes());
  }

  private boolean isBackupInTheWay(CopyVolumes volumes) throws IOException {
    return isUnprovenBackup()
        && job.remedy().allowsRewind()
        && !volumes.fitsBeside(false)
        && volumes.fitsInPlace();
  }

  /**
   * Returns whether the present data directory is to be kept when it is replaced. One that is being
   * overwritten is not kept. Neither is a restored backup that has never streamed, because it would
   * take the place of the data directory that was kept before it, which is more valuable.
   */
  private boolean keepsOld() throws IOException {
    return !directory.isAbsent() && !isUnprovenBackup() && !overwrite().isUnderWay();
  }

  private Overwrite overwrite() {
    return new Overwrite(server, directory);
  }

  private void fill(
      UpstreamServer upstream, List<String> slot, CopyVolumes volumes, boolean fromBackup)
      throws JobFailed, IOException {
    Path side = CopyVolumes.side(directory);
    server.files().makeDirectory(side);
    if (fromBackup
        && new BackupCopy(server).isMade(upstream, side, volumes.sizes(), isShort(List.of(side)))) {
      server.files().write(Layout.restoredMarker(side), "");
      return;
    }
    server.files().deleteTree(side);
    server.files().makeDirectory(side);
    // pg_basebackup needs one WAL sender for the files and one for the WAL.
    WalSenderLimit.makeRoom(upstream.session(), 2);
    List<String> command = command(upstream, side, volumes);
    command.addAll(slot);
    command.addAll(transferOptions(upstream));
    List<Path> places = new ArrayList<>(outside().list());
    places.add(side);
    try (var _ = server.copying().of(places, volumes.sizes().all())) {
      server
          .helpers()
          .onlyWhile(upstream::requireNotExcluded)
          .runWhileRoomLasts(Tool.PG_BASEBACKUP, command, LIMIT, isShort(places));
    }
    server.files().deleteUnsynced(Layout.restoredMarker(side));
  }

  /**
   * Returns a check of whether the copy must be stopped for lack of space. If the old directory is
   * kept, the copy must not use so much space that the server's writes would be stopped (F9).
   */
  private BooleanSupplier isShort(List<Path> places) throws IOException {
    boolean yields = keepsOld();
    return () -> yields && places.stream().anyMatch(place -> Room.beforeStop(place) == 0);
  }

  private void removeInterrupted() throws IOException {
    for (Path place : server.layout().places()) {
      server.files().deleteTree(Layout.beside(place, NEW));
    }
    server.files().deleteTree(CopyVolumes.side(directory));
    outside().delete();
  }

  private PendingDirectories outside() {
    return new PendingDirectories(server.layout(), server.layout().outsideMarker());
  }

  /**
   * Deletes the data directory that the previous copy replaced, if there is one. The directory that
   * the latest copy replaced stays. Call this only once the latest copy streams (D1).
   */
  void removeOldKept() throws IOException {
    directory.deleteKeptBefore();
  }

  private void swap(Path ready) throws JobFailed, IOException {
    if (!directory.isAbsent()) {
      boolean keep = keepsOld();
      if (!overwrite().isUnderWay()) {
        directory.markNotIntact("swap");
      }
      server.kill();
      if (keep) {
        directory.putAside();
        // Rejoin has already saved the WAL that the archive still needs. The remaining files are
        // marked as archived, because unarchived WAL would not be deleted together with the old
        // directory.
        Path wal = server.layout().sibling(DataDirectory.KEPT).resolve("pg_wal");
        ArchiveStatus replaced = new ArchiveStatus(wal, server.files());
        replaced.settleAll(replaced.waitingFiles());
      } else {
        server.files().rename(server.layout().place(), server.layout().sibling(NEW));
      }
    }
    moveIn(ready);
    new LinkedDirectories(server.layout()).deleteWith(server.layout().sibling(NEW));
  }

  private void moveIn(Path ready) throws IOException {
    directory.markNotIntact(FRESH);
    directory.replaceAbsent(ready);
    new NodeFiles(directory).discard();
  }

  private List<String> command(UpstreamServer upstream, Path side, CopyVolumes volumes)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(server.settings().program("pg_basebackup"));
    command.add("--pgdata=" + side);
    command.add(
        "--dbname=" + server.config().conninfo(upstream.upstream(), ReplicationClient.BASE_BACKUP));
    command.addAll(List.of("--checkpoint=fast", "--wal-method=stream", "--no-password"));
    for (UpstreamServer.Tablespace tablespace : volumes.sizes().tablespaces()) {
      Path location = createLocation(tablespace, volumes);
      command.add(RelocatedDirectories.mappingOption(tablespace.location(), location));
    }
    Optional<Path> wal = volumes.walOrigin();
    if (wal.isPresent()) {
      command.add("--waldir=" + outside().create(wal.get(), ""));
    }
    return command;
  }

  private Path createLocation(UpstreamServer.Tablespace tablespace, CopyVolumes volumes)
      throws IOException {
    Path origin = volumes.origin(tablespace);
    if (origin.startsWith(volumes.unmapped())) {
      server.files().makeDirectory(volumes.unmapped());
    }
    return outside().create(origin, "");
  }

  private List<String> transferOptions(UpstreamServer source) throws JobFailed {
    CopyTransfer transfer = server.settings().copyTransfer();
    List<String> options = new ArrayList<>();
    transfer.maxMegabytes().ifPresent(rate -> options.add("--max-rate=" + rate + "M"));
    if (transfer.compression() == CopyTransfer.Compression.NONE) {
      return options;
    }
    if (source.session().isTrue("SELECT current_setting('server_version_num')::int >= 150000")) {
      options.add("--compress=server-" + transfer.compression().name().toLowerCase(Locale.ROOT));
    } else {
      LOG.warn("The base backup is not compressed, because copy-compression needs PostgreSQL 15");
    }
    return options;
  }

  private void requireSame(UpstreamServer upstream, Path side) throws JobFailed {
    Optional<SystemId> copied = ControlFile.systemIdOf(server.files(), side);
    if (!copied.equals(Optional.of(upstream.upstream().systemId()))) {
      throw JobFailed.stop(
          ProblemCode.WRONG_SYSTEM_ID,
          "the base backup has the wrong system identifier: "
              + copied.map(SystemId::toString).orElse("unreadable"));
    }
  }
}
