package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reads a {@link Catalog} from the repository with as few calls of pgBackRest as possible. */
record CatalogReader(PgBackRest tool) {
  Catalog read(StanzaInfo info) throws BackupFailed {
    String directory = "archive/%s/%s".formatted(tool.repository().stanza(), info.archiveId());
    ArchiveListing listing =
        info.archiveId().isEmpty()
            ? new ArchiveListing(List.of(), new TreeSet<>())
            : tool.listArchive(directory, info.segmentBytes());
    WalArchive archive =
        new WalArchive(
            info.segmentBytes(), List.copyOf(listing.ranges()), histories(directory, listing));
    return new Catalog(info.systemId(), info.major(), info.backups(), archive);
  }

  /**
   * Reads the timeline histories. A history file also describes all ancestors of its timeline, so
   * usually only the newest file is read.
   */
  private SortedMap<TimelineId, TimelineHistory> histories(String directory, ArchiveListing listing)
      throws BackupFailed {
    NavigableSet<TimelineId> withWal = new TreeSet<>();
    listing.ranges().forEach(range -> withWal.add(range.timeline()));
    Map<TimelineId, TimelineHistory> known = new HashMap<>();
    SortedMap<TimelineId, TimelineHistory> histories = new TreeMap<>();
    for (TimelineId timeline : listing.histories().reversed()) {
      boolean matters = withWal.contains(timeline) || withWal.higher(timeline) == null;
      if (matters && !known.containsKey(timeline)) {
        TimelineHistory history = read(directory, timeline);
        known.put(timeline, history);
        List<WalPosition> forks = history.forks();
        for (int count = 0; count < forks.size(); count++) {
          TimelineId ancestor = forks.get(count).timeline();
          known.putIfAbsent(ancestor, new TimelineHistory(ancestor, forks.subList(0, count)));
        }
      }
      histories.put(
          timeline, known.getOrDefault(timeline, new TimelineHistory(timeline, List.of())));
    }
    return Collections.unmodifiableSortedMap(histories);
  }

  private TimelineHistory read(String directory, TimelineId timeline) throws BackupFailed {
    String path = directory + "/" + TimelineHistory.fileName(timeline);
    try {
      return TimelineHistory.parse(timeline, tool.get(path));
    } catch (IllegalArgumentException malformed) {
      throw new BackupFailed("%s in the repository is damaged".formatted(path), malformed);
    }
  }
}
