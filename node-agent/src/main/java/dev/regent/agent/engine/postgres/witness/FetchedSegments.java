package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.Lineage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Assembles one batch of the witness's WAL into full-size segments under temporary names, and
 * installs them in pg_wal.
 */
final class FetchedSegments implements Closeable {
  private static final int PADDING_BYTES = 64 << 10;

  /**
   * The prefix of the temporary names. PostgreSQL deletes files that begin with "xlogtemp." when it
   * starts after a crash.
   */
  static final String DRAFT = "xlogtemp.regent.";

  private final Layout layout;
  private final PostgresFiles files;
  private final WalFiles wal;
  private final HistoryFile history;
  private final Lineage lineage;
  private final List<String> finished = new ArrayList<>();
  private Optional<FileChannel> current = Optional.empty();
  private String name = "";

  FetchedSegments(Layout layout, WalFiles wal, HistoryFile history) {
    this.layout = layout;
    this.files = layout.files();
    this.wal = wal;
    this.history = history;
    this.lineage = history.lineage();
  }

  /**
   * Writes the part of {@code bytes}, the WAL that begins at {@code start}, that lies between
   * {@code next} and {@code end}. Bytes past the point at which a later timeline of the history
   * forks off are left out.
   *
   * @return the position that is needed next
   */
  Lsn add(Lsn next, WalPosition start, byte[] bytes, WalPosition end) throws IOException {
    WalPosition last =
        new WalPosition(
            start.timeline(),
            new Lsn(Math.min(end.lsn().value(), start.lsn().value() + bytes.length)));
    long limit = lineage.clip(last).map(clipped -> clipped.lsn().value()).orElse(0L);
    long at = next.value();
    if (at < limit && at < start.lsn().value()) {
      throw new IOException("its WAL from %s to %s is missing".formatted(next, start.lsn()));
    }
    while (at < limit) {
      int length = (int) Math.min(limit - at, wal.segmentBytes() - at % wal.segmentBytes());
      write(ByteBuffer.wrap(bytes, (int) (at - start.lsn().value()), length));
      // The name is updated with each write, because a segment with a fork belongs to the later
      // timeline.
      name = wal.segmentName(start.timeline(), new Lsn(at));
      at += length;
      if (at % wal.segmentBytes() == 0) {
        finish();
      }
    }
    return new Lsn(at);
  }

  /**
   * Completes the current segment, if there is one. Its rest is filled with zeros, because
   * PostgreSQL reads only full-size segments.
   */
  void finish() throws IOException {
    if (current.isEmpty()) {
      return;
    }
    try (FileChannel channel = current.get()) {
      while (channel.position() < wal.segmentBytes()) {
        write(
            ByteBuffer.allocate(
                (int) Math.min(PADDING_BYTES, wal.segmentBytes() - channel.position())));
      }
      channel.force(true);
    }
    current = Optional.empty();
    files.renameUnsynced(draft("next"), draft(name));
    finished.add(name);
  }

  /** Installs the history files first, and the segments in order, so that a crash leaves no gap. */
  void install(TimelineId last) throws IOException {
    TimelineId first = last;
    while (first.number() > 1 && !files.exists(historyOf(first))) {
      first = new TimelineId(first.number() - 1);
    }
    for (TimelineId timeline = first.next();
        timeline.compareTo(last) <= 0;
        timeline = timeline.next()) {
      files.write(historyOf(timeline), history.textOf(timeline));
    }
    for (String segment : finished) {
      files.rename(draft(segment), wal.directory().resolve(segment));
    }
  }

  private Path draft(String segment) {
    return wal.directory().resolve(DRAFT + segment);
  }

  static void deleteDrafts(Layout layout) throws IOException {
    for (Path file : layout.files().list(layout.wal())) {
      if (String.valueOf(file.getFileName()).startsWith(DRAFT)) {
        layout.files().deleteUnsynced(file);
      }
    }
  }

  private Path historyOf(TimelineId timeline) {
    return wal.directory().resolve(TimelineHistory.fileName(timeline));
  }

  private void write(ByteBuffer bytes) throws IOException {
    if (current.isEmpty()) {
      files.createIfMissing(draft("next"));
      current = Optional.of(files.open(draft("next"), StandardOpenOption.WRITE));
    }
    while (bytes.hasRemaining()) {
      current.get().write(bytes);
    }
  }

  @Override
  public void close() throws IOException {
    if (current.isPresent()) {
      current.get().close();
    }
    deleteDrafts(layout);
  }
}
