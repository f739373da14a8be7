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
 * The mark in a file of its own: one line, always of the same length, written over the last one.
 *
 * <p>It is never forced to disk, which would cost a failover one fsync for each entry. A power cut
 * takes the half minute at most that the kernel had not written yet; the mark is then older, and
 * says less.
 *
 * <p><b>Failure modes.</b> What cannot be written or read is logged, and taken for none.
 */
public final class MarkFile implements HighWaterMarkStore {
  private static final Logger LOG = LoggerFactory.getLogger(MarkFile.class);
  private static final Pattern FORM =
      Pattern.compile(
          "incarnation=(\\p{XDigit}{16}) promised=(\\d{19})"
              + " accepted=(\\d{19})\\.(\\d{19}) committed=(\\d{19})\\.(\\d{19})\\s*");

  private final Path file;
  private Optional<HighWaterMark> kept = Optional.empty();

  /** The mark of one voter, in a directory that only this daemon writes to. */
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

  /** In one piece where it was: a process that dies leaves the old line or the new one. */
  private void write(ByteBuffer line) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(line, 0);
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
