package dev.regent.agent.postgres.server;

import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.layout.RelocatedDirectories;
import dev.regent.agent.postgres.wal.SetAsideWal;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/**
 * How long replaced data directories are kept (D1): {@code aside-retention} from the moment when
 * they were moved aside, and in any case until the directory in place is whole.
 *
 * <p>An old one is renamed first, in no time, and then deleted, which may take long: a copy that
 * begins meanwhile may put another one in its place. A deletion that was interrupted is ended by
 * the next one.
 */
record ReplacedDirectories(Layout layout, DataDirectory directory) {
  private static final String EXPIRED = "expired";

  /** Moves one that is too old out of the way; false when there is none. No job may run beside. */
  boolean expire(Duration retention, Instant now) throws IOException {
    if (directory.isAbsent() || !directory.isIntact()) {
      return false;
    }
    for (Path place : layout.places()) {
      for (Path kept : keptBeside(place)) {
        Path expired = Layout.beside(place, EXPIRED);
        if (isOver(kept, retention, now) && !layout.files().exists(expired)) {
          layout.files().rename(kept, expired);
          return true;
        }
      }
    }
    return false;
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
      deletePartsOnOtherVolumes(expired);
      layout.files().deleteTree(expired);
    }
  }

  /** The links of other replaced directories lead to places that the live server uses. */
  private void deletePartsOnOtherVolumes(Path expired) throws IOException {
    for (Path link : RelocatedDirectories.linksIn(layout.files(), expired)) {
      Path part = RelocatedDirectories.end(layout.files(), link);
      if (part.toString().matches(".*\\.regent_" + DataDirectory.KEPT_BY_UPGRADE + "\\d+")) {
        layout.files().deleteTree(part);
      }
    }
  }

  /** A rename changes the inode, and nobody changes it after that. */
  private Instant movedAside(Path kept) throws IOException {
    return layout.files().changed(kept);
  }
}
