package dev.regent.controller.journal;

import dev.regent.config.load.TextFile;
import dev.regent.protocol.Incarnation;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.journal.HighWaterMark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores a voter's high-water mark in a file, as one line of fixed length that is overwritten in
 * place. The mark records the highest term and revisions that the voter has reached, and so reveals
 * a journal that has gone back to an older state (see {@link HighWaterMarkStore}).
 *
 * <p>The file is never synced, because that would add an fsync for each ledger entry to a failover.
 * A power failure loses what the kernel has not written yet, about half a minute at most. The mark
 * is then older, and cannot reveal the loss of the journal's newest entries.
 *
 * <p>A failure to write or read the file is logged, and an unreadable mark counts as absent.
 */
public final class MarkFile implements HighWaterMarkStore {
  private static final Logger LOG = LoggerFactory.getLogger(MarkFile.class);
  private static final Pattern FORM =
      Pattern.compile(
          "incarnation=(\\p{XDigit}{16}) promised=(\\d{19})"
              + " accepted=(\\d{19})\\.(\\d{19}) committed=(\\d{19})\\.(\\d{19})\\s*");

  private final Path file;
  private Optional<HighWaterMark> kept = Optional.empty();

  /** Creates the store of one voter, in a directory that only this daemon writes to. */
  public MarkFile(Path directory) {
    this.file = directory.resolve("voter.mark");
  }

  @Override
  public Optional<HighWaterMark> read() {
    try {
      return Files.exists(file) ? parsed(Files.readString(file)) : Optional.empty();
    } catch (IOException e) {
      LOG.warn("the voter's mark in {} cannot be read: {}", file, TextFile.reason(e));
      return Optional.empty();
    }
  }

  private Optional<HighWaterMark> parsed(String text) {
    Matcher line = FORM.matcher(text);
    if (!line.matches()) {
      LOG.warn(
          "{} does not contain a valid high-water mark, and is rewritten: '{}'",
          file,
          text.strip());
      return Optional.empty();
    }
    return Optional.of(
        new HighWaterMark(
            new Incarnation(Long.parseUnsignedLong(line.group(1), 16)),
            new Term(Long.parseLong(line.group(2))),
            revision(line, 3),
            revision(line, 5)));
  }

  private static Revision revision(Matcher line, int group) {
    return new Revision(
        new Term(Long.parseLong(line.group(group))), Long.parseLong(line.group(group + 1)));
  }

  @Override
  public void keep(HighWaterMark mark) {
    if (kept.filter(mark::equals).isPresent()) {
      return;
    }
    kept = Optional.of(mark);
    try {
      Files.createDirectories(file.getParent());
      write(ByteBuffer.wrap(text(mark).getBytes(StandardCharsets.US_ASCII)));
    } catch (IOException e) {
      LOG.warn("the voter's mark cannot be kept in {}: {}", file, TextFile.reason(e));
    }
  }

  /** Overwrites the line in one write, so that a dying process leaves the old or the new line. */
  private void write(ByteBuffer line) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(line, 0);
      // A damaged file may be longer than the line.
      channel.truncate(line.limit());
    }
  }

  private static String text(HighWaterMark mark) {
    return "incarnation=%016x promised=%019d accepted=%019d.%019d committed=%019d.%019d%n"
        .formatted(
            mark.incarnation().value(),
            mark.promised().number(),
            mark.accepted().term().number(),
            mark.accepted().index(),
            mark.committed().term().number(),
            mark.committed().index());
  }
}
