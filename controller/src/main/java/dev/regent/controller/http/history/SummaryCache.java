package dev.regent.controller.http.history;

import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Revision;
import java.util.LinkedHashMap;
import java.util.Optional;

/**
 * The most recently used entry summaries of all databases, up to a total size. A revision always
 * names the same entry (L2), so a summary never goes stale. Only the single thread of {@link
 * HistoryService} uses the cache.
 */
final class SummaryCache {
  private static final int MAX_BYTES = 3 << 20;

  /** The heap that a summary takes in addition to its text. */
  private static final int OVERHEAD_BYTES = 700;

  private final LinkedHashMap<Key, EntrySummary> summaries = new LinkedHashMap<>(16, 0.75f, true);
  private int bytes;

  private record Key(DatabaseName database, Revision revision) {}

  Optional<EntrySummary> get(DatabaseName database, Revision revision) {
    return Optional.ofNullable(summaries.get(new Key(database, revision)));
  }

  /** Adds a summary that the cache does not have. */
  void add(DatabaseName database, EntrySummary summary) {
    summaries.put(new Key(database, summary.revision()), summary);
    bytes += summary.size() + OVERHEAD_BYTES;
    while (bytes > MAX_BYTES) {
      bytes -= summaries.pollFirstEntry().getValue().size() + OVERHEAD_BYTES;
    }
  }
}
