package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.VolumeState;
import dev.regent.agent.linux.files.Volumes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Checks that the volumes of the data directory and of the WAL have room for further writes. */
record VolumeCheck(Layout layout, long walBytes) {
  private static final long MEGABYTE = 1024 * 1024;

  /**
   * The number of free inodes that a promotion and the first sessions after it need for new files.
   */
  private static final long INODES = 100;

  /**
   * Requires room for two WAL segments: a promotion copies the current segment, and needs the next
   * one soon after.
   */
  VolumeCheck(Layout layout) {
    this(layout, 32 * MEGABYTE);
  }

  /** Returns the text of a warning if a volume has too little room, or is read-only. */
  Optional<String> warning() throws IOException {
    return Volumes.tooSmall(Map.of(layout.data(), MEGABYTE, layout.wal(), walBytes))
        .map(need ->
            "The volume of %s has less than the %d MB of free space that a primary needs."
                .formatted(need.place(), need.bytes() / MEGABYTE))
        .or(() -> cannotCreateFiles(layout.data()))
        .or(() -> cannotCreateFiles(layout.wal()));
  }

  /**
   * Returns a warning if the volume is read-only or nearly out of inodes. A standby may not notice
   * that for a long time, because it can keep streaming into existing files.
   */
  private static Optional<String> cannotCreateFiles(Path directory) {
    return VolumeState.of(directory)
        .filter(volume -> volume.isReadOnly() || volume.freeInodes() < INODES)
        .map(volume ->
            volume.isReadOnly()
                ? "The volume of %s is mounted read-only.".formatted(directory)
                : "The volume of %s has no room for new files: fewer than %d inodes are free."
                    .formatted(directory, INODES));
  }
}
