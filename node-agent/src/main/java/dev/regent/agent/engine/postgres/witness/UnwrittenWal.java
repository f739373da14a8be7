package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PageChecksum;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Proves that the last records of a stopped server's WAL have changed no file (N12). The data
 * directory is then what a crash before those records would have left.
 *
 * <p>PostgreSQL writes a page or a commit's status long after its record, and this class looks at
 * both. Any record that could have acted on a file in another way fails the proof.
 */
record UnwrittenWal(ServerContext server, ControlFile control) {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Pattern RECORD =
      Pattern.compile("rmgr: (\\w+) .*? tx: +(\\d+), .*? desc: (.*)");

  /** Matches the resource manager and the description of a record that changes only buffers. */
  private static final Pattern IN_BUFFERS =
      Pattern.compile(
          "(Heap|Btree|Hash|Gin|Gist|SPGist|BRIN|Sequence|Generic|Standby|LogicalMessage) .*"
              + "|Heap2 (?!REWRITE).*|XLOG (FPI|NEXTOID|SWITCH).*|Storage CREATE .*"
              + "|(CLOG|CommitTs|MultiXact) (ZERO|CREATE_ID).*"
              + "|Transaction (COMMIT|ABORT|ASSIGNMENT|INVALIDATION)(?!_|.*; rels:).*");

  private static final Pattern BLOCK =
      Pattern.compile("blkref #\\d+: rel (\\d+)/(\\d+)/(\\d+)(?: fork (\\w+))? blk (\\d+)");
  private static final Pattern SUBTRANSACTIONS = Pattern.compile("; subxacts:((?: \\d+)+)");
  private static final int PAGES_OF_A_STATUS_FILE = 32;
  private static final int STATUSES_IN_A_BYTE = 4;

  /** Fails with the reason, unless the records from {@code fork} to {@code end} changed no file. */
  void require(WalPosition fork, WalPosition end) throws JobFailed, IOException {
    // Without checksums, a page that the crash has torn would pass for an unchanged one.
    require(control.hasChecksums(), "it has no data checksums");
    require(!control.checkpoint().isAtLeast(fork.lsn()), "it has made a checkpoint since");
    for (String line : records(fork, end)) {
      Matcher record = RECORD.matcher(line);
      require(record.matches(), "there is too much of that WAL");
      String what = record.group(1) + " " + record.group(3);
      require(
          IN_BUFFERS.matcher(what).matches(),
          "a record of type %s may have changed its files".formatted(record.group(1)));
      if (what.startsWith("Transaction COMMIT")) {
        requireUnwrittenCommit(record.group(2), what);
      }
      for (MatchResult block : BLOCK.matcher(what).results().toList()) {
        requireUnwrittenPage(block, fork.lsn());
      }
    }
  }

  private List<String> records(WalPosition fork, WalPosition end) throws JobFailed, IOException {
    WalFiles wal = new WalFiles(server.layout().wal(), control.segmentBytes());
    List<String> command =
        List.of(
            server.settings().program("pg_waldump"),
            "--path=" + wal.directory(),
            "--start=" + new Lsn(wal.dataFrom(fork.lsn().value())),
            "--end=" + end.lsn(),
            wal.segmentName(end.timeline(), fork.lsn()),
            wal.segmentName(end.timeline(), new Lsn(end.lsn().value() - 1)));
    String text = server.helpers().run(Tool.PG_WALDUMP, command, LIMIT);
    // The runner returns only the end of a long output.
    long bytes = server.files().size(server.helpers().output(Tool.PG_WALDUMP));
    require(bytes < ToolRunner.MOST_OUTPUT_BYTES, "there is too much of that WAL");
    return text.lines().toList();
  }

  private void requireUnwrittenCommit(String xid, String description)
      throws JobFailed, IOException {
    String all =
        xid
            + SUBTRANSACTIONS
                .matcher(description)
                .results()
                .map(it -> it.group(1))
                .collect(Collectors.joining());
    long perFile = (long) control.pageBytes() * PAGES_OF_A_STATUS_FILE * STATUSES_IN_A_BYTE;
    for (String word : all.split(" ", -1)) {
      long id = Long.parseLong(word);
      Path file = server.layout().data().resolve("pg_xact/%04X".formatted(id / perFile));
      ByteBuffer statuses = read(file, id % perFile / STATUSES_IN_A_BYTE, 1);
      int shift = (int) (id % STATUSES_IN_A_BYTE) * 2;
      require(
          !statuses.hasRemaining() || (statuses.get() >> shift & 3) == 0,
          "it has written the commit of transaction " + id);
    }
  }

  private void requireUnwrittenPage(MatchResult block, Lsn fork) throws JobFailed, IOException {
    long number = Long.parseLong(block.group(5));
    long segment = number / control.pagesPerFile();
    String name =
        block.group(3)
            + Optional.ofNullable(block.group(4)).map("_"::concat).orElse("")
            + (segment == 0 ? "" : "." + segment);
    Path file = directory(block.group(1), block.group(2)).resolve(name);
    int bytes = control.pageBytes();
    ByteBuffer page = read(file, number % control.pagesPerFile() * bytes, bytes);
    boolean isUnchanged =
        !page.hasRemaining()
            || (page.remaining() == bytes
                && new PageChecksum(bytes).isValid(page, number)
                && fork.isAtLeast(
                    new Lsn((long) page.getInt(0) << 32 | Integer.toUnsignedLong(page.getInt(4)))));
    require(isUnchanged, "it has written block %d of %s".formatted(number, file));
  }

  private Path directory(String tablespace, String database) throws IOException {
    Path data = server.layout().data();
    String version =
        "PG_%d_%s"
            .formatted(
                Versions.of(server.layout()), control.fields().get("Catalog version number"));
    return switch (tablespace) {
      case "1663" -> data.resolve("base", database);
      case "1664" -> data.resolve("global");
      default -> data.resolve("pg_tblspc", tablespace, version, database);
    };
  }

  /** Returns no bytes for what has never reached the disk. */
  private ByteBuffer read(Path file, long offset, int bytes) throws IOException {
    require(
        server.files().isDirectory(file.resolveSibling(".")),
        "the directory of %s is missing".formatted(file));
    return server.files().notExists(file)
        ? ByteBuffer.allocate(0)
        : server.files().readAt(file, offset, bytes).order(ByteOrder.nativeOrder());
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
  }
}
