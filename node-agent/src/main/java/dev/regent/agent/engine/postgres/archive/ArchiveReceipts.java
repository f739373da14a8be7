package dev.regent.agent.engine.postgres.archive;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.protocol.SystemId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records which of the WAL files that were left over from earlier timelines ({@link UnarchivedWal})
 * this node has archived, for the other data nodes to read. Each such record is called a receipt.
 * Two nodes may keep the same file, and many archives refuse the second copy with the same error as
 * during an outage. The receipt tells the second node that it can delete its copy.
 */
record ArchiveReceipts(ServerContext server, SystemId systemId) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveReceipts.class);
  private static final int MOST_LINES = 10_000;
  private static final int MOST_BYTES = 1 << 20;

  /**
   * Adds a receipt for the file at the top of the list. Losing a receipt is harmless: another node
   * merely keeps its copy of the file.
   */
  void add(Path file) throws IOException {
    Path note = server.layout().archiveReceipts();
    String text =
        Stream.concat(Stream.of(line(file)), server.files().read(note).orElse("").lines())
            .limit(MOST_LINES)
            .collect(Collectors.joining("\n", "", "\n"));
    server.files().replaceIfDifferent(note, text);
  }

  /** Returns those of the files for which this node or a reachable one has a receipt. */
  List<Path> archivedAmong(List<Path> files) throws IOException {
    Path note = server.layout().archiveReceipts();
    Set<String> lines = new HashSet<>(server.files().read(note).orElse("").lines().toList());
    for (PostgresSettings.Peer peer : server.peers().now()) {
      try (SqlSession session = server.sessions().remote(peer.endpoint())) {
        session
            .value(
                "SELECT pg_read_file(current_setting('data_directory') || ?, 0, ?, true)",
                server.layout().suffixOf(note),
                MOST_BYTES)
            .lines()
            .forEach(lines::add);
      } catch (JobFailed away) {
        LOG.debug("Cannot ask {} what it has archived: {}", peer.node(), away.getMessage());
      }
    }
    return files.stream().filter(file -> lines.contains(line(file))).toList();
  }

  private String line(Path file) {
    return systemId.digits() + " " + file.getFileName();
  }
}
