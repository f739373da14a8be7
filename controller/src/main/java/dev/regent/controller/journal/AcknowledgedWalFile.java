package dev.regent.controller.journal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.regent.config.load.TextFile;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.files.Directories;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.Term;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.protocol.wal.AcknowledgedWal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the acknowledged positions in a small file, which a background thread overwrites in place
 * and syncs. That thread exists only while the positions advance.
 *
 * <p>No line crosses a boundary of a disk sector, so a power failure leaves each line old or new. A
 * failure to read or write the file is logged, and the other voters then supply the position.
 */
public final class AcknowledgedWalFile implements AcknowledgedWalStore {
  private static final Logger LOG = LoggerFactory.getLogger(AcknowledgedWalFile.class);
  private static final int LINE_BYTES = 128;
  private static final int MAX_BYTES = 16 * 1024;
  private static final Pattern POSITION =
      Pattern.compile(
          "token=(\\d{1,18})\\.(\\d{1,18}) system=(\\d{1,20}) timeline=(\\d{1,9})"
              + " lsn=(\\p{XDigit}{1,8}/\\p{XDigit}{1,8}) (sync|async)");

  private final Path file;
  private Optional<AcknowledgedWal> latest = Optional.empty();
  private boolean isWriting;
  private boolean isFailing;

  /** Creates the store of one voter, in a directory that only this daemon writes to. */
  public AcknowledgedWalFile(Path directory) {
    this.file = directory.resolve("acknowledged-wal");
  }

  @Override
  public synchronized AcknowledgedWal read() {
    if (latest.isEmpty()) {
      latest = Optional.of(stored());
    }
    return latest.get();
  }

  private AcknowledgedWal stored() {
    try (InputStream in = Files.newInputStream(file)) {
      List<String> lines =
          new String(in.readNBytes(MAX_BYTES), US_ASCII).lines().map(String::strip).toList();
      List<AcknowledgedPosition> positions =
          lines.stream().skip(1).flatMap(line -> parsed(line).stream()).toList();
      return positions.isEmpty()
          ? AcknowledgedWal.NONE
          : new AcknowledgedWal(new FormationId(lines.getFirst()), positions);
    } catch (NoSuchFileException notYet) {
      return AcknowledgedWal.NONE;
    } catch (IOException failed) {
      LOG.warn("Could not read {}: {}", file, TextFile.reason(failed));
      return AcknowledgedWal.NONE;
    }
  }

  private Optional<AcknowledgedPosition> parsed(String text) {
    Matcher line = POSITION.matcher(text);
    if (!line.matches()) {
      LOG.warn("Ignoring a damaged line of {}", file);
      return Optional.empty();
    }
    var token =
        new Revision(new Term(Long.parseLong(line.group(1))), Long.parseLong(line.group(2)));
    return Optional.of(
        new AcknowledgedPosition(
            new Token(token),
            new SystemId(line.group(3)),
            new WalPosition(
                new TimelineId(Integer.parseInt(line.group(4))), Lsn.parse(line.group(5))),
            line.group(6).equals("sync")));
  }

  @Override
  public synchronized void keep(AcknowledgedWal value) {
    if (value.equals(read())) {
      return;
    }
    latest = Optional.of(value);
    if (!isWriting) {
      isWriting = true;
      EssentialThreads.virtual("acknowledged-wal", this::writeWhileChanging).start();
    }
  }

  private void writeWhileChanging() {
    Optional<AcknowledgedWal> written = Optional.empty();
    while (goesOn(written)) {
      AcknowledgedWal value = read();
      written = Optional.of(value).filter(this::write);
      LockSupport.parkNanos(INTERVAL.toNanos());
    }
  }

  private synchronized boolean goesOn(Optional<AcknowledgedWal> written) {
    isWriting = !written.equals(latest);
    return isWriting;
  }

  /** Returns whether the value is on disk. Only the first of a series of failures is logged. */
  private boolean write(AcknowledgedWal value) {
    ByteBuffer bytes = US_ASCII.encode(text(value));
    try {
      boolean isNew = Files.notExists(file);
      try (FileChannel channel = FileChannel.open(file, CREATE, WRITE)) {
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        channel.truncate(bytes.limit());
        channel.force(false);
      }
      if (isNew) {
        Directories.syncParentOf(file);
      }
      isFailing = false;
    } catch (IOException failed) {
      if (!isFailing) {
        LOG.warn("Could not write {}, and trying again: {}", file, TextFile.reason(failed));
      }
      isFailing = true;
    }
    return !isFailing;
  }

  private static String text(AcknowledgedWal value) {
    StringBuilder text = new StringBuilder(padded(value.formation().hash()));
    for (AcknowledgedPosition one : value.positions()) {
      String line =
          "token=%s system=%s timeline=%s lsn=%s %s"
              .formatted(
                  one.token(),
                  one.systemId(),
                  one.timeline(),
                  one.position().lsn(),
                  one.synchronous() ? "sync" : "async");
      text.append(padded(line));
    }
    return text.toString();
  }

  private static String padded(String line) {
    return line + " ".repeat(LINE_BYTES - 1 - line.length() % LINE_BYTES) + "\n";
  }
}
