package dev.regent.agent.postgres.wal;

import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.primary.ReservedTimelines;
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
 * The numbers in pg_wal that no promotion here took: their history files are empty ({@link
 * ReservedTimelines}).
 *
 * <p>Those below a full history belong into the archive. One may be there already, from a node that
 * took the number and died before anybody heard of it, and most archives refuse a second file of a
 * name: then the archiver would try this one for ever, and archive nothing else. So a refused one
 * steps aside. When something else was archived meanwhile, the archive works, and it gets a second
 * try; refused again, it is there.
 */
public final class SkippedTimelines {
  private static final Logger LOG = LoggerFactory.getLogger(SkippedTimelines.class);

  private final Layout layout;
  private final PostgresFiles files;
  private final ArchiveStatus archive;

  /** By name, how many files had been archived when it stepped aside. */
  private final Map<String, Long> aside = new HashMap<>();

  private final Set<String> triedAgain = new HashSet<>();

  public SkippedTimelines(Layout layout, PostgresFiles files) {
    this.layout = layout;
    this.files = files;
    this.archive = new ArchiveStatus(layout.wal(), files);
  }

  /**
   * Removes those of a promotion that never happened: above every full one. Recovery would choose
   * the highest as its target and wait for it for ever (measured). Below a full one they stay,
   * since followers fetch them all.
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
   * Has those archived that the archiver does not know, as after a promotion by another release.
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

  /** Whether the archiver's newest failure is about one of these; it steps aside then. */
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

  /** Gives those a second try that were refused by an archive that works. */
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

  private boolean isEmpty(String file) throws IOException {
    Path path = layout.wal().resolve(file);
    return files.exists(path) && files.size(path) == 0;
  }

  /** Highest number first. */
  private List<Path> histories() throws IOException {
    return files.list(layout.wal()).stream()
        .filter(path -> path.getFileName().toString().endsWith(TimelineHistory.SUFFIX))
        .sorted(Comparator.reverseOrder())
        .toList();
  }
}
