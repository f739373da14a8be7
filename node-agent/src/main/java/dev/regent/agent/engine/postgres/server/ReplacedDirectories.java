package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.wal.SetAsideWal;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Expires the old data directories that a base backup, a restore or an upgrade has replaced (D1).
 * Such a directory is kept for {@code aside-retention} after it was moved aside, and does not
 * expire until the present directory is intact. It is deleted sooner if a new base backup lacks
 * room, or if the operator asks for that.
 *
 * <p>An expired directory is first renamed, which is instant, and then deleted, which may take
 * long. A base backup that begins during the deletion can therefore move the data directory aside
 * under the name that has become free. An interrupted deletion is completed by the next deletion.
 */
record ReplacedDirectories(Layout layout, DataDirectory directory) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedDirectories.class);
  private static final String EXPIRED = "expired";

  /**
   * How long after a directory was moved aside its files may still be changed by Regent itself,
   * which marks WAL as archived.
   */
  private static final Duration SETTLING = Duration.ofMinutes(1);

  /**
   * Renames one expired directory for deletion, and returns whether there was one. No job may run
   * at the same time.
   */
  boolean expire(Duration retention, Instant now) throws IOException {
    if (directory.isAbsent() || !directory.isIntact()) {
      return false;
    }
    for (Path place : layout.places()) {
      for (Path kept : keptBeside(place)) {
        Path expired = Layout.beside(place, EXPIRED);
        if (isOver(kept, retention, now) && !layout.files().exists(expired)) {
          unlinkReused(kept);
          layout.files().rename(kept, expired);
          return true;
        }
      }
    }
    return false;
  }

  void expireNow(Path kept) throws IOException {
    unlinkReused(kept);
    layout
        .files()
        .rename(kept, Path.of(kept.toString().replaceFirst("(.*\\.regent_).*", "$1" + EXPIRED)));
  }

  List<Path> oldestFirst() throws IOException {
    Map<Path, Instant> all = new LinkedHashMap<>();
    for (Path place : layout.places()) {
      for (Path kept : keptBeside(place)) {
        if (layout.files().isDirectory(kept)) {
          all.put(kept, movedAside(kept));
        }
      }
    }
    return all.entrySet().stream()
        .sorted(Map.Entry.comparingByValue())
        .map(Map.Entry::getKey)
        .toList();
  }

  void deleteEarly(Path kept) throws IOException {
    unlinkReused(kept);
    new SetAsideWal(layout).takeFrom(kept);
    new LinkedDirectories(layout).deleteWith(kept);
  }

  private List<Path> keptBeside(Path place) throws IOException {
    String restored = Layout.beside(place, DataDirectory.KEPT_BY_RESTORE).toString();
    String upgraded = Layout.beside(place, DataDirectory.KEPT_BY_UPGRADE).toString();
    return Stream.concat(
            Stream.of(DataDirectory.KEPT_BEFORE, DataDirectory.KEPT)
                .map(name -> Layout.beside(place, name)),
            layout.files().siblings(place).stream()
                .filter(sibling ->
                    Stream.of(restored, upgraded).anyMatch(sibling.toString()::startsWith)))
        .toList();
  }

  private boolean isOver(Path kept, Duration retention, Instant now) throws IOException {
    return layout.files().isDirectory(kept) && movedAside(kept).plus(retention).isBefore(now);
  }

  /** Deletes what {@link #expire} moved, except for WAL that was never archived (D3). */
  void delete() throws IOException {
    for (Path place : layout.places()) {
      Path expired = Layout.beside(place, EXPIRED);
      new SetAsideWal(layout).takeFrom(expired);
      new LinkedDirectories(layout).deleteWith(expired);
    }
  }

  /** Deletes a replaced directory before it expires, because a newer one takes its place. */
  void deleteNow(Path kept) throws IOException {
    unlinkReused(kept);
    new LinkedDirectories(layout).deleteWith(kept);
  }

  /**
   * Removes a kept directory's links to locations that have changed since it was moved aside. The
   * operator may have given such a location to another server, whose files must not be deleted.
   */
  void unlinkReused(Path kept) throws IOException {
    PostgresFiles files = layout.files();
    Set<Path> reused = new HashSet<>();
    for (Path link : RelocatedDirectories.linksIn(files, kept)) {
      Instant lastUse = movedAside(kept).plus(SETTLING);
      for (Path entry : new LinkedDirectories(layout).entriesOf(link, Versions.in(files, kept))) {
        if (files.modified(entry).isAfter(lastUse)) {
          reused.add(link);
        }
      }
    }
    for (Path link : reused) {
      LOG.warn("Keeping {}, which has changed since it was replaced", files.readLink(link));
      files.delete(link);
    }
  }

  /** Returns the inode's change time, which the directory's last rename has set. */
  private Instant movedAside(Path kept) throws IOException {
    return layout.files().changed(kept);
  }
}
