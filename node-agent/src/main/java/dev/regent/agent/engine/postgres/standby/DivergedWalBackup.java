package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.ByteFormat;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Saves what a rewind would destroy (D1): the WAL past the fork, where this node's timeline
 * diverges from the primary's, and a list of the transactions in that WAL. The three newest backups
 * are kept.
 */
public record DivergedWalBackup(ServerContext server) {
  private static final int KEPT_MAX = 3;
  private static final String PREFIX = "kept_wal_";
  private static final Duration LIST_LIMIT = Duration.ofSeconds(60);

  /** Returns why the WAL cannot be saved, if its volume lacks the room. */
  Optional<String> obstacle(WalFiles wal, WalPosition fork, WalPosition end) throws IOException {
    Path kept = directory(end);
    long bytes = 0;
    for (Path segment : segments(wal, fork, end)) {
      bytes += server.files().size(segment);
    }
    // An earlier attempt may have saved a part.
    long needed = bytes - server.files().sizeOfTree(kept);
    return Volumes.tooSmall(Map.of(kept, needed))
        .map(need ->
            "the diverged WAL must be saved first, which needs %s in %s, where %s are free"
                .formatted(ByteFormat.of(needed), need.place(), ByteFormat.of(need.usable())));
  }

  public void keepWal(WalFiles wal, WalPosition fork, WalPosition end)
      throws JobFailed, IOException {
    Path kept = directory(end);
    server.files().makeDirectory(kept);
    List<String> names = new ArrayList<>();
    for (Path segment : segments(wal, fork, end)) {
      Path copy = kept.resolve(segment.getFileName());
      server.files().copy(segment, copy);
      names.add(segment.getFileName().toString());
    }
    Path list = kept.resolve("LOST.txt");
    String heading =
        "WAL from %s to %s was destroyed here by a rewind.\nSegments: %s\n\n"
            .formatted(fork, end, names);
    // Run pg_waldump on the copies, because in pg_wal it may fail to read the segment size from a
    // segment that is still empty.
    WalFiles copies = new WalFiles(kept, wal.segmentBytes());
    server.files().write(list, heading + dumpTransactions(copies, fork, end));
    moveDumpInto(list);

    removeOldest();
  }

  /**
   * Returns the segments from the fork to the end of the WAL. Later files are left out, because
   * they are recycled segments and can amount to gigabytes.
   */
  private List<Path> segments(WalFiles wal, WalPosition fork, WalPosition end) throws IOException {
    String last = wal.segmentName(end.timeline(), end.lsn());
    return wal.segmentsFrom(server.files(), end.timeline(), fork.lsn()).stream()
        .filter(file -> String.valueOf(file.getFileName()).compareTo(last) <= 0)
        .toList();
  }

  private Path directory(WalPosition end) throws IOException {
    return server
        .layout()
        .sibling(PREFIX + "tl" + end.timeline() + "_" + Long.toHexString(end.lsn().value()));
  }

  /**
   * Runs pg_waldump, and returns a note for the list if Regent had to stop the program. An error of
   * pg_waldump itself, as at a record that a crash has cut off, needs no note, because it appears
   * in the output.
   */
  private String dumpTransactions(WalFiles wal, WalPosition fork, WalPosition end)
      throws JobFailed, IOException {
    List<String> command =
        List.of(
            server.settings().program("pg_waldump"),
            "--path=" + wal.directory(),
            "--timeline=" + end.timeline(),
            "--start=" + fork.lsn(),
            "--end=" + end.lsn(),
            "--rmgr=Transaction");
    try {
      var _ = server.helpers().run(Tool.PG_WALDUMP, command, LIST_LIMIT);
    } catch (JobFailed failed) {
      if (failed.code() == ProblemCode.CANCELLED) {
        throw failed;
      }
      if (failed.code() != Tool.PG_WALDUMP.failed()) {
        return "This list is incomplete, because %s.\n\n".formatted(failed.getMessage());
      }
    }
    return "";
  }

  /**
   * Appends pg_waldump's output to the list, without loading it into the heap. The output is
   * truncated if the volume is short of space, since the saved segments are complete anyway.
   */
  private void moveDumpInto(Path list) throws IOException {
    Path dump = server.helpers().output(Tool.PG_WALDUMP);
    try (FileChannel from = server.files().open(dump, StandardOpenOption.READ);
        FileChannel to = server.files().open(list, StandardOpenOption.WRITE)) {
      long fitting = Math.min(from.size(), Volumes.room(list, 0) / 2);
      to.position(to.size());
      long done = 0;
      for (long step = 1; step > 0; done += step) {
        step = from.transferTo(done, fitting - done, to);
      }
      if (done < from.size()) {
        to.write(StandardCharsets.UTF_8.encode("\nThe volume has no room for the rest.\n"));
      }
      to.force(true);
    }
    server.files().deleteUnsynced(dump);
  }

  private void removeOldest() throws IOException {
    Map<Path, Instant> modified = new HashMap<>();
    for (Path place : server.layout().places()) {
      for (Path sibling : server.files().siblings(place)) {
        if (sibling.toString().startsWith(Layout.beside(place, PREFIX).toString())) {
          modified.put(sibling, server.files().modified(sibling));
        }
      }
    }
    List<Path> all =
        modified.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();
    for (Path old : all.subList(0, Math.max(0, all.size() - KEPT_MAX))) {
      server.files().deleteTree(old);
    }
  }
}
