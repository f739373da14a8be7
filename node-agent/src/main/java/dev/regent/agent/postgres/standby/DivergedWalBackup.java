package dev.regent.agent.postgres.standby;

import dev.regent.agent.postgres.commits.CanceledWaits;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.process.Tool;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.wal.WalFiles;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Saves what a rewind would destroy (D1): the WAL past the fork, and a list of the transactions in
 * it. The three newest backups are kept.
 */
record DivergedWalBackup(ServerContext server) {
  private static final int KEPT_MAX = 3;
  private static final String PREFIX = "kept_wal_";
  private static final Duration LIST_LIMIT = Duration.ofSeconds(60);

  void keepWal(WalFiles wal, WalPosition fork, WalPosition end) throws JobFailed, IOException {
    Path kept =
        server
            .layout()
            .sibling(PREFIX + "tl" + end.timeline() + "_" + Long.toHexString(end.lsn().value()));
    server.files().makeDirectory(kept);
    List<String> names = new ArrayList<>();
    for (Path segment : wal.segmentsFrom(server.files(), end.timeline(), fork.lsn())) {
      Path copy = kept.resolve(segment.getFileName());
      server.files().copy(segment, copy);
      names.add(segment.getFileName().toString());
    }
    server
        .files()
        .write(
            kept.resolve("LOST.txt"),
            "WAL from %s to %s was destroyed here by a rewind.\nSegments: %s\n\n%s"
                .formatted(fork, end, names, transactions(wal, fork, end)));

    new CanceledWaits(server).noteIfDiscarded(kept.resolve("LOST.txt"));
    removeOldest();
  }

  /**
   * Lists the transactions. pg_waldump fails at the end of WAL, and the failure's message then
   * holds the end of its output.
   */
  private String transactions(WalFiles wal, WalPosition fork, WalPosition end)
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
      return server.helpers().run(Tool.PG_WALDUMP, command, LIST_LIMIT);
    } catch (JobFailed atEnd) {
      return String.valueOf(atEnd.getMessage());
    }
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
