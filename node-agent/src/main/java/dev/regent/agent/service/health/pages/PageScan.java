package dev.regent.agent.service.health.pages;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.PageChecksum;
import dev.regent.agent.engine.postgres.layout.RelationDirectories;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.standby.Checkpoints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Reads every page of every table and index of a running server, and verifies its checksum (Q2).
 * PostgreSQL has no program for that: pg_checksums needs a stopped server, and pg_basebackup skips
 * a page whose header is garbled.
 *
 * <p>A sound page can look damaged while it is being written, and after a crash or a base backup
 * until the next checkpoint. A page therefore counts only if it still fails after a checkpoint.
 */
final class PageScan {
  /**
   * Matches the files of a relation's main fork. Other forks are not scanned, because PostgreSQL
   * rebuilds a damaged free space map or visibility map by itself.
   */
  private static final Pattern MAIN_FORK = Pattern.compile("\\d{1,10}(?:\\.(\\d{1,9}))?");

  private static final int CHUNK_BYTES = 256 << 10;
  private static final int MOST_SUSPECTS = 10_000;
  private static final int MOST_DAMAGED_FILES = 100;
  private static final int READINGS = 3;
  private static final Duration UNTIL_OPEN = Duration.ofSeconds(1);
  private static final Duration BETWEEN_READINGS = Duration.ofMillis(50);

  private final ServerContext server;
  private final Throttle throttle;
  private final int pageBytes;
  private final long pagesPerFile;
  private final PageChecksum checksum;
  private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
  private final List<Page> suspects = new ArrayList<>();
  private final SortedSet<Path> damaged = new TreeSet<>();

  /** Limits the speed of a scan by pausing after each read. */
  interface Throttle {
    void afterReading(int bytes) throws JobFailed;
  }

  private record Page(Path file, long block) {}

  PageScan(ServerContext server, Throttle throttle) throws JobFailed, IOException {
    this.server = server;
    this.throttle = throttle;
    ControlFile control = control(server);
    this.pageBytes = control.pageBytes();
    this.pagesPerFile = control.pagesPerFile();
    this.checksum = new PageChecksum(pageBytes);
  }

  static ControlFile control(ServerContext server) throws JobFailed, IOException {
    return ControlFile.readBeside(server, "pg_controldata-scan");
  }

  /**
   * Returns the files that have a damaged page. Once {@link #MOST_DAMAGED_FILES} are known, the
   * remaining files are skipped.
   */
  SortedSet<Path> run() throws JobFailed, IOException {
    scanDirectory(server.layout().data().resolve("global"));
    for (Path tablespace : RelationDirectories.tablespaces(server.layout())) {
      for (Path database : server.files().list(tablespace, one -> name(one).matches())) {
        scanDirectory(database);
      }
    }
    confirm();
    return damaged;
  }

  private static Matcher name(Path file) {
    return MAIN_FORK.matcher(String.valueOf(file.getFileName()));
  }

  private void scanDirectory(Path directory) throws IOException {
    try {
      server.files().forEachEntry(directory, this::scanFile);
    } catch (NoSuchFileException dropped) {
      // The database was dropped during the scan.
    }
  }

  private void scanFile(Path file) throws IOException {
    Matcher name = name(file);
    if (!name.matches() || damaged.size() >= MOST_DAMAGED_FILES) {
      return;
    }
    long first = name.group(1) == null ? 0 : Long.parseLong(name.group(1)) * pagesPerFile;
    try (FileChannel channel = server.files().open(file, StandardOpenOption.READ)) {
      long end = first + Math.min(pagesPerFile, channel.size() / pageBytes);
      for (long block = first;
          block < end && !damaged.contains(file);
          block += CHUNK_BYTES / pageBytes) {
        suspects.addAll(invalid(channel, new Page(file, block), CHUNK_BYTES));
        throttle.afterReading(chunk.position());
        if (suspects.size() >= MOST_SUSPECTS) {
          confirm();
        }
      }
    } catch (NoSuchFileException dropped) {
      // The relation was dropped during the scan.
    } catch (JobFailed failed) {
      throw new IOException(SqlSession.briefly(failed), failed);
    }
  }

  /**
   * Reads pages from {@code first} on, and returns those that have a wrong checksum or that the
   * disk cannot read.
   */
  private List<Page> invalid(FileChannel channel, Page first, int bytes) throws IOException {
    List<Page> found = new ArrayList<>();
    long start = first.block() % pagesPerFile * pageBytes;
    chunk.clear().limit(bytes);
    try {
      while (chunk.hasRemaining() && channel.read(chunk, start + chunk.position()) > 0) {}
    } catch (ClosedChannelException canceled) {
      throw canceled;
    } catch (IOException unreadable) {
      LongStream.range(chunk.position() / pageBytes, bytes / pageBytes)
          .forEach(index -> found.add(new Page(first.file(), first.block() + index)));
    }
    for (int index = 0; index < chunk.position() / pageBytes; index++) {
      if (!checksum.isValid(chunk.slice(index * pageBytes, pageBytes), first.block() + index)) {
        found.add(new Page(first.file(), first.block() + index));
      }
    }
    return found;
  }

  private void confirm() throws JobFailed, IOException {
    reread();
    if (!suspects.isEmpty()) {
      // A checkpoint needs SQL, which a standby may not accept until a long transaction ends (A4).
      while (server.isStarting()) {
        Waits.pause(UNTIL_OPEN);
      }
      new Checkpoints(server).force();
      for (int reading = 0; reading < READINGS; reading++) {
        Waits.pause(BETWEEN_READINGS);
        reread();
      }
    }
    suspects.forEach(page -> damaged.add(page.file()));
    suspects.clear();
  }

  private void reread() throws IOException {
    List<Page> before = List.copyOf(suspects);
    suspects.clear();
    for (Page page : before) {
      try (FileChannel channel = server.files().open(page.file(), StandardOpenOption.READ)) {
        suspects.addAll(invalid(channel, page, pageBytes));
      } catch (NoSuchFileException dropped) {
        // The relation was dropped during the scan.
      }
    }
  }
}
