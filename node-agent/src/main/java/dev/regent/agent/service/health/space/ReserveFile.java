package dev.regent.agent.service.health.space;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.linux.files.OpenFile;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.service.health.core.SpaceReading;
import dev.regent.agent.service.health.core.SpaceRules;
import dev.regent.protocol.MonotonicTime;
import java.io.IOException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A preallocated file that reserves disk space for WAL (F3). It is truncated to release that space.
 */
final class ReserveFile {
  private static final Logger LOG = LoggerFactory.getLogger(ReserveFile.class);
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final PostgresFiles files;
  private final Path path;
  private final long bytes;
  private SpaceReading.Reserve state = SpaceReading.Reserve.MISSING;
  private Optional<MonotonicTime> failedAt = Optional.empty();

  /**
   * Finds the reserve file's size and state. On tmpfs it has the smallest size, because it takes up
   * memory there.
   */
  ReserveFile(Layout layout) throws IOException {
    this.files = layout.files();
    this.path = layout.reserve();
    boolean inMemory = Volumes.type(path).equals(Optional.of("tmpfs"));
    this.bytes = SpaceRules.reserveBytes(inMemory ? 0 : Volumes.of(path).getTotalSpace());
    if (files.exists(path)) {
      state =
          files.size(path) == 0 ? SpaceReading.Reserve.RELEASED : SpaceReading.Reserve.ALLOCATED;
    }
  }

  long bytes() {
    return bytes;
  }

  SpaceReading.Reserve state() {
    return state;
  }

  void release() throws IOException {
    files
        .open(
            path,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING,
            LinkOption.NOFOLLOW_LINKS)
        .close();
    state = SpaceReading.Reserve.RELEASED;
  }

  /**
   * Allocates the file. After a failure, calls do nothing for {@link #RETRY}, and only the first
   * failure is logged. A file system without preallocation never gets a reserve; the other
   * protections against a full disk work without one.
   */
  void allocate(MonotonicTime now) throws IOException {
    if (failedAt.filter(at -> now.since(at).compareTo(RETRY) < 0).isPresent()) {
      return;
    }
    try (OpenFile file = files.openForOutput(path)) {
      file.allocate(bytes);
      state = SpaceReading.Reserve.ALLOCATED;
      failedAt = Optional.empty();
    } catch (IOException failed) {
      if (failedAt.isEmpty()) {
        LOG.warn("Cannot allocate the reserve file {}: {}", path, Failure.describe(failed));
      }
      failedAt = Optional.of(now);
      state = SpaceReading.Reserve.MISSING;
      files.deleteUnsynced(path);
    }
  }

  /** Returns false if the file was deleted or the WAL has moved since this object was made. */
  boolean isCurrent(Layout layout) throws IOException {
    return path.equals(layout.reserve())
        && files.exists(path) == (state != SpaceReading.Reserve.MISSING);
  }
}
