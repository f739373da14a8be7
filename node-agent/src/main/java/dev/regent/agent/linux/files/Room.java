package dev.regent.agent.linux.files;

import dev.regent.protocol.health.VolumeSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** The check for room of every step that puts data beside a server's own files (F9). */
public final class Room {
  private Room() {}

  /**
   * Returns the first volume that these bytes would bring too close to a stop of writes. The need
   * includes twice the threshold, which must stay free.
   */
  public static Optional<Volumes.Need> lacking(Map<Path, Long> bytesByDirectory)
      throws IOException {
    return Volumes.needs(bytesByDirectory).stream()
        .map(need ->
            new Volumes.Need(
                need.place(), need.bytes() + 2 * threshold(need.place()), need.usable()))
        .filter(Volumes.Need::isUnmet)
        .findFirst();
  }

  /** Returns the most that {@link #lacking} admits at a path. */
  public static long spare(Path path) {
    return Volumes.room(path, 2 * threshold(path));
  }

  /** Returns how much can be written at a path before writes would stop. */
  public static long beforeStop(Path path) {
    return Volumes.room(path, threshold(path));
  }

  private static long threshold(Path path) {
    return VolumeSpace.threshold(Volumes.of(path).getTotalSpace());
  }
}
