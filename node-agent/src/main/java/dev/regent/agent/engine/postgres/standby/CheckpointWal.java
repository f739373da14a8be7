package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.SegmentHeader;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects from pg_rewind the WAL that begins at the last checkpoint which this server and the new
 * primary have in common.
 *
 * <p>A rewound server recovers from that checkpoint. The new primary may have removed that WAL long
 * ago, and pg_rewind deletes the segments that its source lacks. The segment with the fork, the
 * position at which the two timelines diverge, is not kept, because recovery must read it from the
 * new timeline.
 *
 * <p>The kept files are hard links where possible. A segment that the source has too is copied
 * instead. pg_rewind truncates such a file before it fetches the contents again, and a hard link
 * would stay empty if the source removed the segment in between.
 */
record CheckpointWal(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(CheckpointWal.class);
  private static final String SUFFIX = "rewind_wal";

  /** Keeps the segments of a stopped server, in place of any that an earlier attempt has kept. */
  void keep(UpstreamServer upstream, Lsn fork) throws JobFailed, IOException {
    discard();
    ControlFile control = ControlFile.read(server);
    // If the last checkpoint came after the fork, all segments are kept, because only pg_rewind can
    // find the last common checkpoint.
    Lsn from = control.checkpoint().isAtLeast(fork) ? Lsn.ZERO : control.redo();
    TimelineHistory history = upstream.history();
    Set<String> theirs =
        upstream.session().rows("SELECT name FROM pg_ls_waldir()").stream()
            .map(List::getFirst)
            .collect(Collectors.toSet());
    Path kept = directory();
    files().makeDirectory(kept);
    for (Path segment : segmentsIn(server.layout().wal(), from)) {
      if (history.inherits(files(), segment)) {
        boolean isCopied = theirs.contains(name(segment)) && copy(segment, kept);
        if (!isCopied && !link(segment, kept) && !copy(segment, kept)) {
          LOG.warn("There is no room in {} to keep {} through the rewind", kept, name(segment));
        }
      }
    }
    files().syncDirectoryOf(kept.resolve(SUFFIX));
    files().syncDirectoryOf(kept);
  }

  /**
   * Moves the kept segments that the rewound server needs back into pg_wal. This can be repeated
   * after a crash.
   */
  void putBack() throws JobFailed, IOException {
    if (!files().isDirectory(directory())) {
      return;
    }
    Path wal = server.layout().wal();
    List<Path> needed = segmentsIn(directory(), new RecoveryWalCheck(server).beginning());
    // The segments are marked as archived, because a segment without a status would be archived
    // again. Unarchived segments were saved before the rewind (D3).
    ArchiveStatus status = new ArchiveStatus(wal, files());
    for (Path segment : needed) {
      status.offer(name(segment));
    }
    status.settleAll(needed.stream().map(CheckpointWal::name).toList());
    for (Path segment : needed) {
      Path target = wal.resolve(name(segment));
      if (files().device(segment) == files().device(wal)) {
        new FileTrees(files()).move(segment, target);
      } else {
        files().copy(segment, target);
      }
    }
    discard();
  }

  void discard() throws IOException {
    Path kept = directory();
    if (files().exists(kept)) {
      files().deleteTree(kept);
    }
  }

  /** Returns the whole segments that end after a position. */
  private List<Path> segmentsIn(Path directory, Lsn from) throws IOException {
    return files()
        .list(
            directory,
            file ->
                WalFiles.isSegment(name(file))
                    && header(file).filter(found -> !from.isAtLeast(found.end())).isPresent());
  }

  private Optional<SegmentHeader> header(Path file) throws IOException {
    return SegmentHeader.of(files(), file);
  }

  private boolean link(Path segment, Path kept) throws IOException {
    try {
      new FileTrees(files())
          .hardLink(server.layout().wal(), kept, Map.of(name(segment), name(segment)));
      return true;
    } catch (FileSystemException impossible) {
      LOG.debug("Cannot link {}: {}", segment, Failure.describe(impossible));
      return false;
    }
  }

  /**
   * Copies a segment and returns true, unless that would leave less than a quarter of the volume
   * free. pg_rewind needs room too.
   */
  private boolean copy(Path segment, Path kept) throws IOException {
    if (Volumes.room(kept, Volumes.of(kept).getTotalSpace() / 4) < files().size(segment)) {
      return false;
    }
    files().copy(segment, kept.resolve(name(segment)));
    return true;
  }

  /**
   * Returns the directory for the kept segments. It lies where pg_rewind does not touch it, and on
   * the same volume as pg_wal if possible.
   */
  private Path directory() throws IOException {
    Path wal = server.layout().wal();
    return files().isSymbolicLink(wal)
            && !RelocatedDirectories.isMountPoint(files(), RelocatedDirectories.end(files(), wal))
        ? Layout.beside(RelocatedDirectories.origin(files(), wal), SUFFIX)
        : server.layout().sibling(SUFFIX);
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private PostgresFiles files() {
    return server.files();
  }
}
