package dev.regent.agent.linux.files;

import dev.regent.protocol.health.VolumeSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the free space before Regent stores additional data, such as a restored backup, on a
 * volume that holds a server's files (F9). Such data must not fill the volume so far that Regent
 * has to make the server read-only. The free space below which Regent does that is called the
 * threshold here.
 */
public final class Room {
  private Room() {}

  /**
   * Returns the first volume that lacks space for these bytes plus twice the threshold, which must
   * stay free. The returned need includes that margin.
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

  /** Returns the largest number of bytes that {@link #lacking} accepts for a path. */
  public static long spare(Path path) {
    return Volumes.room(path, 2 * threshold(path));
  }

  /**
   * Returns how many bytes can be written at a path before the free space falls to the threshold.
   */
  public static long beforeStop(Path path) {
    return Volumes.room(path, threshold(path));
  }

  private static long threshold(Path path) {
    return VolumeSpace.threshold(Volumes.of(path).getTotalSpace());
  }
}
