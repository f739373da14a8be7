package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.SegmentHeader;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps WAL for the archive while a standby fetches and replays the witness's WAL in a failover
 * (D3, N5). The lost primary may not have archived these segments, and a restartpoint would remove
 * them nevertheless.
 *
 * <p>The segments are held as hard links, and return to pg_wal when the fetch is over. After a
 * promotion, {@link ArchivePosition} finds them there. They are archived during the fetch only if
 * it needs their space, because clients are waiting for the fetch.
 */
public final class HeldSegments {
  private static final Logger LOG = LoggerFactory.getLogger(HeldSegments.class);
  private static final int FIRST_WITH_LIBRARY = 15;

  /**
   * The total time that failing calls of the archive command may take in one {@link #release}.
   * After that, the remaining segments are not tried.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final ServerContext server;
  private final PostgresFiles files;
  private final ArchiveStatus live;
  private final ArchiveStatus held;

  public HeldSegments(ServerContext server) {
    this.server = server;
    this.files = server.files();
    this.live = new ArchiveStatus(server.layout().wal(), files);
    this.held = new ArchiveStatus(live.wal().resolve("regent_fetch"), files);
  }

  /**
   * Returns whether {@link #begin} has been called, possibly by an earlier daemon, and {@link
   * #putBack} has not been called since.
   */
  public boolean exists() {
    return files.exists(held.wal());
  }

  public void begin() throws IOException {
    files.makeDirectory(held.wal());
    files.makeDirectory(held.directory());
    files.syncDirectoryOf(held.wal());
  }

  /** Holds each of the given complete segments in pg_wal, unless it is known to be archived. */
  public void hold(List<String> segments) throws IOException {
    String archived = files.read(server.layout().archivedNote()).orElse("").strip();
    for (String name : segments) {
      boolean isArchived =
          WalFiles.isSegment(archived) && place(name).compareTo(place(archived)) <= 0;
      if (live.isWaiting(name)) {
        held.offer(name);
      }
      if ((held.isWaiting(name) || !isArchived) && !files.exists(held.wal().resolve(name))) {
        link(name);
      }
    }
    files.syncDirectoryOf(held.directory());
  }

  private void link(String name) throws IOException {
    try {
      new FileTrees(files).hardLink(live.wal(), held.wal(), Map.of(name, name));
    } catch (FileSystemException impossible) {
      LOG.warn("Cannot keep {} for the archive: {}", name, Failure.describe(impossible));
    }
  }

  /**
   * Archives the held segments that end at or before {@code limit}, and releases their space.
   *
   * <p>A refusal may only mean that the archive already has the file, and many archives report that
   * with the same error as an outage. A refused segment is therefore released too, and the primary
   * that wrote it remains responsible for archiving it. The exception is a segment that was waiting
   * for this node's own archiver: it is released only once it has been archived.
   */
  public void release(Lsn limit, long segmentBytes) throws JobFailed, IOException {
    List<Path> due =
        segmentsIn(held.wal()).stream()
            .filter(file -> !WalFiles.startOf(name(file), segmentBytes).isAtLeast(limit))
            .toList();
    List<String> refused = new ArrayList<>();
    Duration lost = Duration.ZERO;
    // Start with the newest segments, which the archive is most likely to lack.
    for (Path file : due.reversed()) {
      long start = server.waits().now();
      if (lost.compareTo(PATIENCE) < 0 && archive(file)) {
        held.withdraw(name(file));
      } else {
        lost = lost.plusNanos(server.waits().now() - start);
        refused.addFirst(name(file));
      }
      if (!held.isWaiting(name(file))) {
        files.deleteUnsynced(file);
      }
    }
    if (!refused.isEmpty()) {
      LOG.warn(
          "Could not archive {} WAL segments from {} to {}, whose space the fetch from the witness"
              + " needs. If the old primary had not archived them and does not return, take a new"
              + " base backup",
          refused.size(),
          refused.getFirst(),
          refused.getLast());
    }
  }

  private boolean archive(Path file) throws JobFailed, IOException {
    String command = server.setting("archive_command");
    boolean hasLibrary =
        Versions.of(server.layout()) >= FIRST_WITH_LIBRARY
            && !server.setting("archive_library").isEmpty();
    Optional<SegmentHeader> header = SegmentHeader.of(files, file);
    // Only PostgreSQL's archiver can use a library.
    if (command.isBlank() || hasLibrary || header.isEmpty()) {
      return false;
    }
    try {
      new ArchiveCommand(server, command).run(file);
    } catch (JobFailed failed) {
      // The command also fails when the job is canceled. This call throws in that case, so that the
      // segment is not taken for refused and deleted.
      Waits.pause(Duration.ZERO);
      LOG.info("Could not archive {}: {}", name(file), failed.getMessage());
      return false;
    }
    new ArchiveReceipts(server, header.get().systemId()).add(file);
    return true;
  }

  /** Puts the held segments back into pg_wal. Call this before PostgreSQL writes any WAL. */
  public void putBack() throws IOException {
    List<Path> segments = segmentsIn(held.wal());
    for (Path file : segments) {
      if (!files.exists(live.wal().resolve(name(file)))
          && SegmentHeader.of(files, file).isPresent()) {
        deleteIfRecycled(file, name(segments.getLast()));
        if (held.isWaiting(name(file))) {
          live.offer(name(file));
        }
        new FileTrees(files).hardLink(held.wal(), live.wal(), Map.of(name(file), name(file)));
      }
    }
    files.syncDirectoryOf(held.wal());
    files.deleteTree(held.wal());
  }

  /**
   * Deletes any future segment in pg_wal that is a hard link to this held file. PostgreSQL recycles
   * a segment by giving it a future name, and would later overwrite it.
   */
  private void deleteIfRecycled(Path file, String newest) throws IOException {
    for (Path other : segmentsIn(live.wal())) {
      if (place(name(other)).compareTo(place(newest)) > 0 && files.isSameFile(file, other)) {
        files.deleteUnsynced(other);
      }
    }
  }

  private List<Path> segmentsIn(Path directory) throws IOException {
    return files.list(directory, file -> WalFiles.isSegment(name(file))).stream().sorted().toList();
  }

  /** Returns the part of a segment's name that gives its position, without the timeline. */
  private static String place(String segment) {
    return segment.substring(8);
  }

  private static String name(Path file) {
    return UnarchivedWal.name(file);
  }
}
