package dev.regent.agent.engine.witness.store;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.BufferedInputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.StreamCorruptedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A file of the witness's WAL store. It holds consecutive frames, which are encrypted pieces of WAL
 * ({@link Frame}), of one timeline. The file is named after the first frame's position.
 */
record FrameFile(Path directory, WalPosition start, long bytes) {
  private static final Pattern NAME = Pattern.compile("[0-7][0-9A-F]{23}\\.wal");

  /** Takes frames in order. */
  interface Visitor {
    void accept(Frame frame) throws IOException;
  }

  /** The undamaged beginning of a file. */
  record Intact(long bytes, WalPosition end) {}

  static List<FrameFile> list(Path directory) throws IOException {
    List<FrameFile> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path file : entries) {
        String name = String.valueOf(file.getFileName());
        if (NAME.matcher(name).matches()) {
          var start =
              new WalPosition(
                  new TimelineId(Integer.parseInt(name, 0, 8, 16)),
                  new Lsn(Long.parseUnsignedLong(name, 8, 24, 16)));
          found.add(new FrameFile(directory, start, Files.size(file)));
        }
      }
    }
    found.sort(Comparator.comparing(FrameFile::start));
    return found;
  }

  static void requireSize(Path file, long bytes) throws IOException {
    if (Files.size(file) != bytes) {
      throw new IOException(file + " has changed its size");
    }
  }

  Path path() {
    return directory.resolve(
        "%08X%016X.wal".formatted(start.timeline().number(), start.lsn().value()));
  }

  FrameFile withBytes(long next) {
    return new FrameFile(directory, start, next);
  }

  /** Reads the frames up to the first one that is torn, damaged or out of place. */
  Intact scan(Visitor visitor) throws IOException {
    Intact intact = new Intact(0, start);
    try (var in = new DataInputStream(new BufferedInputStream(Files.newInputStream(path())))) {
      while (intact.bytes() < bytes) {
        Optional<Frame> frame = next(in, intact.end());
        if (frame.isEmpty()) {
          break;
        }
        visitor.accept(frame.get());
        intact = new Intact(intact.bytes() + frame.get().size(), frame.get().end());
      }
    }
    return intact;
  }

  /** Reads all frames, and returns where they end. */
  WalPosition read(Visitor visitor) throws IOException {
    Intact intact = scan(visitor);
    if (intact.bytes() != bytes) {
      throw new IOException("%s is damaged at byte %d".formatted(path(), intact.bytes()));
    }
    return intact.end();
  }

  private static Optional<Frame> next(DataInput in, WalPosition expected) throws IOException {
    try {
      return Optional.of(Frame.read(in)).filter(frame -> frame.start().equals(expected));
    } catch (EOFException | StreamCorruptedException damaged) {
      return Optional.empty();
    }
  }
}
