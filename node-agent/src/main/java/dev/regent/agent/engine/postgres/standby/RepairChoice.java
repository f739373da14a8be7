package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.backup.Backup;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.BackupTablespaces;
import dev.regent.agent.engine.postgres.backup.Catalog;
import dev.regent.agent.engine.postgres.backup.DeltaRestore;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.text.ByteFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds a backup from which a standby can recover far enough to stream from its primary. It changes
 * no data.
 */
record RepairChoice(ServerContext server, UpstreamServer upstream, UpstreamServer.Sizes sizes) {
  /**
   * How long the search for a backup waits for a repository. The wait is limited because {@code
   * regent status} cannot suggest another way to fix this standby until the search has ended.
   */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /**
   * The shorter limit for {@link #chooseIfFaster}. Its caller could copy the primary instead, and
   * looks for a backup only to save time, so the search must not delay that copy for long.
   */
  private static final Duration OPTIONAL_LIMIT = Duration.ofSeconds(20);

  /** Replaying one byte of WAL is assumed to take as long as copying this many bytes. */
  private static final int REPLAY_COST = 4;

  /**
   * Returns whether restoring a backup can be faster than copying the primary. It cannot if the
   * copy takes less time than replaying a single WAL segment.
   */
  boolean canBeFaster() throws JobFailed {
    return isWorthReplaying(FlushPosition.segmentBytes(upstream.session()));
  }

  private boolean isWorthReplaying(long walBytes) {
    return walBytes <= sizes.all() / REPLAY_COST;
  }

  /** Does the same as {@link #choose}, but also fails if a copy of the primary would be faster. */
  DeltaRestore chooseIfFaster() throws BackupFailed, JobFailed, IOException {
    DeltaRestore restore = chooseWithin(OPTIONAL_LIMIT);
    long wal = upstream.flushed().bytesSince(restore.backup().start());
    if (!isWorthReplaying(wal)) {
      throw new BackupFailed(
          "copying %s is faster than replaying the %s of WAL since the backup %s"
              .formatted(ByteFormat.of(sizes.all()), ByteFormat.of(wal), restore.backup().label()));
    }
    return restore;
  }

  /**
   * Returns the newest usable backup in the first repository that has one. If there is none, the
   * exception gives the reason for each repository.
   */
  DeltaRestore choose() throws BackupFailed, JobFailed, IOException {
    return chooseWithin(LIMIT);
  }

  private DeltaRestore chooseWithin(Duration limit) throws BackupFailed, JobFailed, IOException {
    // From here on, the slot makes the primary retain the WAL that is needed after the end of the
    // archive.
    upstream.ensureSlot(PostgresSettings.slotOf(server.settings().node()));
    List<String> reasons = new ArrayList<>();
    String stored =
        server
            .files()
            .read(server.layout().repository())
            .orElseThrow(() -> new BackupFailed("this node does not know the repository yet"));
    Repository repository = Repository.fromStored(stored);
    for (PgBackRest tool : PgBackRest.current(server.settings(), repository).within(limit).each()) {
      try {
        return new DeltaRestore(server, tool, backupIn(tool));
      } catch (BackupFailed unusable) {
        reasons.add(unusable.reason());
      }
    }
    throw new BackupFailed(String.join("; ", reasons));
  }

  private Backup backupIn(PgBackRest tool) throws BackupFailed, JobFailed, IOException {
    Catalog catalog = tool.catalog();
    TimelineId timeline = upstream.upstream().timeline();
    TimelineHistory history = upstream.history();
    Backup backup =
        catalog.usableOn(timeline).reversed().stream()
            .filter(_ -> catalog.systemId().equals(Optional.of(upstream.upstream().systemId())))
            .filter(one -> !one.damaged() && catalog.firstMissing(timeline, one).isEmpty())
            .filter(one -> history.contains(new WalPosition(one.timeline(), one.stop())))
            .findFirst()
            .orElseThrow(() ->
                new BackupFailed(
                    "no clean backup of the primary's history has all of its later WAL"));
    if (catalog.highestTimeline().number() > timeline.number()) {
      throw new BackupFailed("recovery would follow a later timeline in the archive");
    }
    Optional<WalPosition> end = catalog.end(timeline);
    if (end.isEmpty() || !upstream.hasWalFrom(end.get())) {
      throw new BackupFailed("the archive ends before the WAL that the primary still has");
    }
    Set<String> theirs =
        Set.copyOf(sizes.tablespaces().stream().map(UpstreamServer.Tablespace::oid).toList());
    if (!(DataDirectory.of(server).isAbsent() || theirs.equals(tablespaces().keySet()))
        || !theirs.equals(Set.copyOf(BackupTablespaces.of(tool, backup).values()))) {
      throw new BackupFailed("the backup, this node and the primary have different tablespaces");
    }
    return backup;
  }

  /** Returns the location of each tablespace that this node has, by OID. */
  Map<String, Path> tablespaces() throws IOException {
    Map<String, Path> locations = new TreeMap<>();
    for (Path link : RelocatedDirectories.linksIn(server.files(), server.layout().data())) {
      if (!link.equals(server.layout().wal()) && server.files().isDirectory(link)) {
        locations.put(
            String.valueOf(link.getFileName()), RelocatedDirectories.end(server.files(), link));
      }
    }
    return locations;
  }
}
