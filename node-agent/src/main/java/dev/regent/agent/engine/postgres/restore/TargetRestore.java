package dev.regent.agent.engine.postgres.restore;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.agent.engine.postgres.backup.RestoreSource;
import dev.regent.agent.engine.postgres.backup.WalArchive;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.CopyProgress;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import dev.regent.protocol.restore.TablespaceMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Brings a {@link RestoredCopy} to its target: it continues an earlier replay, or chooses a backup,
 * restores it and replays the archive.
 */
record TargetRestore(
    ServerContext live,
    CopyFiles files,
    ArchiveFetcher fetcher,
    CopyServer process,
    CopyReplay replay,
    CopyProgress progress,
    TablespaceMap mappings) {
  /** The note of a copy whose files can be reused, but whose replay cannot be resumed. */
  static final String RECOVERY_ENDED = "recovery has ended";

  /**
   * A target that the copy has reached.
   *
   * @param isPaused false if recovery has ended there, and the copy is on a throwaway timeline
   */
  record Reached(
      RestorePoint point, Backup backup, StopPoint stop, TimelineId timeline, boolean isPaused) {}

  /** Returns when the copy is at the target, and accepts connections. */
  Reached run(RestoreTarget target, RestoreSource source)
      throws JobFailed, IOException, BackupFailed {
    Order order = new Order(target, source.timeline(), source.catalog());
    List<Backup> backups = candidates(order);
    Optional<Reached> point = resume(order);
    for (int i = 0; point.isEmpty() && i < backups.size(); i++) {
      point = restore(order, backups.get(i));
      if (point.isEmpty() && !process.lastErrors().matches(".*recovery (target|stop point).*")) {
        break;
      }
    }
    if (point.isEmpty()) {
      throw missed(order, backups.getLast());
    }
    return point.get();
  }

  /** Restores the backup again, so that the copy's next start replays up to the same point. */
  void prepareRepetition(Reached reached) throws JobFailed, IOException, BackupFailed {
    process.stop();
    restoreFiles(reached.backup());
    process.aimAt(Optional.of(reached.stop()), reached.timeline());
  }

  private record Order(RestoreTarget target, TimelineId timeline, Catalog catalog) {}

  /**
   * Returns the backups to try, newest first. If the target is a transaction or a named restore
   * point, several backups may have to be tried, because only replaying the WAL shows whether that
   * target lies after a given backup.
   */
  private List<Backup> candidates(Order order) throws JobFailed, IOException, BackupFailed {
    Catalog catalog = order.catalog();
    List<Backup> usable = catalog.inOrderOfChoice(order.timeline());
    if (usable.isEmpty()) {
      throw RestoredCopy.failed(
          "the repository has no usable backup for timeline "
              + order.timeline()
              + (catalog.hasHistory(order.timeline())
                  ? ""
                  : ", whose history file is not in the archive"));
    }
    new CopyVersion(live, fetcher.copy()).use(catalog.major());
    Optional<String> gap = catalog.firstMissing(order.timeline(), usable.getFirst());
    if (order.target() instanceof RestoreTarget.End) {
      if (gap.isPresent()) {
        throw RestoredCopy.lacks(gap.get());
      }
      return List.of(usable.getFirst());
    }
    return order.target() instanceof RestoreTarget.Time(Instant at)
        ? List.of(catalog.backupFor(order.timeline(), at))
        : usable;
  }

  /** Continues the replay of an existing copy, if it has not passed the target. */
  private Optional<Reached> resume(Order order) throws JobFailed, IOException, BackupFailed {
    List<String> note = live.files().read(files.targetNote()).orElse("").lines().toList();
    Layout layout = fetcher.copy().layout();
    boolean isInRecovery =
        live.files().exists(layout.standbySignal())
            || live.files().exists(Layout.recoverySignal(layout.data()));
    Optional<Backup> backup =
        order.catalog().backups().stream().filter(one -> note.contains(one.label())).findFirst();
    if (note.size() < 3
        || backup.isEmpty()
        || !isInRecovery
        || !note.get(1).equals(order.timeline().toString())
        || !isNotBefore(order.target(), note.get(2))
        || !files.follows(mapped(backup.get()))) {
      return Optional.empty();
    }
    process.stop();
    // Pass on the time of the last commit that the earlier replay has seen. Replay resumes at a
    // restartpoint, which may be later than that commit, so PostgreSQL may report no such time.
    Optional<Instant> lastCommit = note.stream().skip(3).findFirst().map(Instant::parse);
    return replay(order, backup.get(), stopPoint(order), lastCommit);
  }

  private static boolean isNotBefore(RestoreTarget target, String reached) {
    return (target instanceof RestoreTarget.Time(Instant at) && reached.matches("[\\d:.TZ-]+"))
        ? !at.isBefore(Instant.parse(reached))
        : target.text().equals(reached);
  }

  private Optional<Reached> restore(Order order, Backup backup)
      throws JobFailed, IOException, BackupFailed {
    restoreFiles(backup);
    return replay(order, backup, stopPoint(order), Optional.empty());
  }

  private void restoreFiles(Backup backup) throws JobFailed, IOException, BackupFailed {
    Map<String, Path> mapped = mapped(backup);
    files.requireSpace(backup, mapped);
    try (var _ = progress.of(List.of(files.directory()), backup.databaseBytes())) {
      files.restore(fetcher.tool(), backup, mapped);
    }
  }

  private Map<String, Path> mapped(Backup backup) throws JobFailed, IOException {
    return new MappedTablespaces(live, fetcher.tool()).byOid(backup, mappings);
  }

  private StopPoint stopPoint(Order order) throws JobFailed, IOException {
    return switch (order.target()) {
      case RestoreTarget.Time(Instant at) -> StopPoint.at(at);
      case RestoreTarget.Name(String name) -> StopPoint.named(name);
      case RestoreTarget.BeforeXid(long xid) -> StopPoint.beforeTransaction(xid);
      case RestoreTarget.End() ->
          StopPoint.afterRecord(
              new ArchiveEnd(fetcher, order.catalog()).lastRecord(order.timeline()));
    };
  }

  /**
   * Replays the archive up to the stop point, and returns the point that was reached, or nothing if
   * the server exits before it.
   */
  private Optional<Reached> replay(
      Order order, Backup backup, StopPoint stop, Optional<Instant> earlierCommit)
      throws JobFailed, IOException, BackupFailed {
    String note =
        String.join("\n", backup.label(), order.timeline().toString(), order.target().text(), "");
    live.files().write(files.targetNote(), note);
    Optional<CopyReplay.Look> look = replay.run(stop, order.timeline());
    if (look.isEmpty()) {
      fetcher.requireDelivered(process.lastErrors());
      live.files().delete(files.targetNote());
      return Optional.empty();
    }
    // The note allows a later restore to resume this replay. It is deleted during the following
    // check, so that a copy that has left the wanted timeline history is never resumed.
    live.files().delete(files.targetNote());
    WalArchive archive = order.catalog().archive();
    Lsn lsn = look.get().position();
    WalPosition end = new WalPosition(archive.history(order.timeline()).ownerOf(lsn), lsn);
    WalFiles wal = new WalFiles(fetcher.copy().layout().wal(), archive.segmentBytes());
    ReplayedWal replayed = ReplayedWal.upTo(fetcher.copy(), wal, end, order.timeline());
    Optional<Instant> lastCommit = look.get().lastCommit().or(() -> earlierCommit);
    boolean isPaused = look.get().isPaused();
    if (isPaused) {
      live.files().write(files.targetNote(), note + lastCommit.map(Instant::toString).orElse(""));
    } else {
      live.files().write(files.targetNote(), RECOVERY_ENDED);
      replay.restart();
    }
    Optional<Lsn> drop = new UnfinishedDrops(process.sql(), replayed, isPaused).earlierStop(backup);
    if (drop.isPresent()) {
      restoreFiles(backup);
      return replay(order, backup, StopPoint.beforeRecord(drop.get()), Optional.empty());
    }
    RestorePoint point = new RestorePoint(end, lastCommit, backup.label());
    return Optional.of(new Reached(point, backup, stop, order.timeline(), isPaused));
  }

  private JobFailed missed(Order order, Backup oldest) throws IOException {
    return RestoredCopy.failed(
        "recovery did not reach %s%s: %s; see %s"
            .formatted(
                order.target().text(),
                order
                    .catalog()
                    .firstMissing(order.timeline(), oldest)
                    .map(", and the archive lacks the WAL segment %s"::formatted)
                    .orElse(""),
                process.lastErrors(),
                process.log()));
  }
}
