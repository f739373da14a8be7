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

  /** A promotion creates some files, and so do the first sessions after it. */
  private static final long INODES = 100;

  /** A promotion copies the current WAL segment, and the next one follows soon. */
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

  /** A standby can stream into the files that it has for a long time without creating one. */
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
