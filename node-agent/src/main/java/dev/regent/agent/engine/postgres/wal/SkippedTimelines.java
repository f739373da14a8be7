package dev.regent.agent.engine.postgres.wal;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.primary.ReservedTimelines;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the empty history files in pg_wal. The ledger assigns each promotion its timeline number,
 * whereas PostgreSQL takes the first number that has no history file. Regent therefore makes
 * PostgreSQL skip the numbers in between by creating empty files for them ({@link
 * ReservedTimelines}).
 *
 * <p>The empty files with lower numbers than a real history file must be archived, because a
 * restore stops its search for the newest timeline at the first missing number. The archive may
 * already have such a name, from a node that used the number and died before the others learned of
 * it. Most archives refuse a second file with the same name, so the archiver would retry forever
 * and archive nothing else.
 *
 * <p>A refused file is therefore withdrawn from the archiver's queue. Once another file has been
 * archived, which proves that the archive works, the refused file gets a second attempt. If it is
 * refused again, it is assumed to be in the archive.
 */
public final class SkippedTimelines {
  private static final Logger LOG = LoggerFactory.getLogger(SkippedTimelines.class);

  private final Layout layout;
  private final PostgresFiles files;
  private final ArchiveStatus archive;

  /** The withdrawn files, each with the archiver's count of archived files at that time. */
  private final Map<String, Long> aside = new HashMap<>();

  private final Set<String> triedAgain = new HashSet<>();

  public SkippedTimelines(Layout layout, PostgresFiles files) {
    this.layout = layout;
    this.files = files;
    this.archive = new ArchiveStatus(layout.wal(), files);
  }

  /**
   * Removes the empty files with higher numbers than the newest real history file. They were left
   * by a promotion that never happened, and recovery would choose the highest as its target and
   * wait for it forever. Empty files with lower numbers stay, because standbys fetch all of them.
   */
  public void removeUnused() throws IOException {
    for (Path history : histories()) {
      if (files.size(history) > 0) {
        return;
      }
      archive.withdraw(history.getFileName().toString());
      files.delete(history);
    }
  }

  /**
   * Queues the empty files that have a lower number than a real history file and no archive status
   * yet, as after a promotion by another release of Regent.
   */
  public void offer() throws IOException {
    boolean isBelowFull = false;
    for (Path history : histories()) {
      String name = history.getFileName().toString();
      boolean isEmpty = files.size(history) == 0;
      if (isBelowFull && isEmpty && !aside.containsKey(name)) {
        archive.offer(name);
      }
      isBelowFull |= !isEmpty;
    }
  }

  /**
   * Returns whether the archiver's last failure concerns an empty history file that is queued or
   * was refused before. A queued file is withdrawn at its first refusal, and marked as archived at
   * its second.
   *
   * @param file the file on which the archiver last failed
   * @param archived the archiver's count of archived files
   */
  public boolean isRefused(String file, long archived) throws IOException {
    if (!file.endsWith(TimelineHistory.SUFFIX) || !isEmpty(file)) {
      return false;
    }
    if (!archive.isWaiting(file)) {
      return aside.containsKey(file) || triedAgain.contains(file);
    }
    if (triedAgain.contains(file)) {
      archive.settle(file);
      LOG.warn("The archive refused {}, because it already has a history file of that name", file);
    } else {
      archive.withdraw(file);
      aside.put(file, archived);
    }
    return true;
  }

  /** Queues the refused files a second time, once the archive has accepted another file. */
  public void tryAgain(long archived) throws IOException {
    List<String> due =
        aside.entrySet().stream()
            .filter(refused -> refused.getValue() != archived)
            .map(Map.Entry::getKey)
            .toList();
    for (String file : due) {
      aside.remove(file);
      triedAgain.add(file);
      archive.offer(file);
    }
  }

  /** Returns the highest timeline that has a real history file, or else the first timeline. */
  public TimelineId newestUsed() throws IOException {
    for (Path history : histories()) {
      if (files.size(history) > 0) {
        return WalFiles.timelineOf(history.getFileName().toString());
      }
    }
    return new TimelineId(1);
  }

  private boolean isEmpty(String file) throws IOException {
    Path path = layout.wal().resolve(file);
    return files.exists(path) && files.size(path) == 0;
  }

  /** Returns the history files, highest number first. */
  private List<Path> histories() throws IOException {
    return files.list(layout.wal()).stream()
        .filter(path -> path.getFileName().toString().endsWith(TimelineHistory.SUFFIX))
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
