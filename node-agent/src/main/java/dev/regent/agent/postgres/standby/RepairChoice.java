package dev.regent.agent.postgres.standby;

import dev.regent.agent.postgres.backup.Backup;
import dev.regent.agent.postgres.backup.BackupFailed;
import dev.regent.agent.postgres.backup.BackupTablespaces;
import dev.regent.agent.postgres.backup.Catalog;
import dev.regent.agent.postgres.backup.DeltaRestore;
import dev.regent.agent.postgres.backup.PgBackRest;
import dev.regent.agent.postgres.backup.Repository;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.postgres.layout.RelocatedDirectories;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.TimelineHistory;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds a backup from which a standby is known to reach its primary. It changes no data. */
record RepairChoice(ServerContext server, UpstreamServer upstream, UpstreamServer.Sizes sizes) {
  /** The status cannot name the other remedy while a repository does not answer. */
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Returns the newest such backup in the first repository that has one, or fails with why. */
  DeltaRestore choose() throws BackupFailed, JobFailed, IOException {
    // From here on, the primary keeps the WAL that follows the archive.
    upstream.ensureSlot(PostgresSettings.slotOf(server.settings().node()));
    List<String> reasons = new ArrayList<>();
    String stored =
        server
            .files()
            .read(server.layout().repository())
            .orElseThrow(() -> new BackupFailed("this node does not know the repository yet"));
    Repository repository = Repository.fromStored(stored);
    for (PgBackRest tool : PgBackRest.current(server.settings(), repository).within(LIMIT).each()) {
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
    Set<String> own = tablespaces().keySet();
    List<String> theirs = sizes.tablespaces().stream().map(UpstreamServer.Tablespace::oid).toList();
    if (!own.equals(Set.copyOf(theirs))
        || !own.equals(Set.copyOf(BackupTablespaces.of(tool, backup).values()))) {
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
