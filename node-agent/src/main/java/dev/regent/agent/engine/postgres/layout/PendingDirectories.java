package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.DataVolume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The directories for the tablespaces and the WAL of an unfinished base backup or restore. They are
 * listed in the file {@code note}, so that they can be found and deleted if the work is interrupted
 * before the new data directory links to them.
 */
public record PendingDirectories(Layout layout, Path note) {
  /**
   * Creates a directory beside {@code origin} that is named after it. Fails if the volume is not
   * mounted, or if the directory would lie inside the data directory.
   */
  public Path create(Path origin, String suffix) throws IOException {
    Path place = new LinkedDirectories(layout).unused(origin, suffix);
    Optional<String> missing = DataVolume.of(place).missing();
    if (missing.isPresent()) {
      throw new IOException(missing.get());
    }
    if (RelocatedDirectories.isInside(layout.files(), place, layout.place())) {
      throw new IOException(
          "%s lies inside the data directory, which is to be replaced; use a location outside it"
              .formatted(origin));
    }
    layout.files().makeDirectory(place);
    layout.files().write(note, layout.files().read(note).orElse("") + "\0" + place);
    return place;
  }

  public List<Path> list() throws IOException {
    return Arrays.stream(layout.files().read(note).orElse("").split("\0", -1))
        .filter(place -> !place.isEmpty())
        .map(Path::of)
        .toList();
  }

  /**
   * Forgets the directories without deleting them, because the finished data directory owns them.
   */
  public void release() throws IOException {
    layout.files().delete(note);
  }

  /** Deletes the directories, except those to which a data directory links. */
  public void delete() throws IOException {
    for (Path place : list()) {
      if (new LinkedDirectories(layout).usersOf(place).isEmpty()) {
        layout.files().deleteTree(place);
      }
    }
    release();
  }
}
