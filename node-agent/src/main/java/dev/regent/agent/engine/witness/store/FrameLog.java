package dev.regent.agent.engine.witness.store;

import dev.regent.agent.engine.witness.core.Extent;
import dev.regent.agent.engine.witness.core.StoreRules;
import dev.regent.files.AtomicFile;
import dev.regent.files.Directories;
import dev.regent.files.Durability;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.witness.StoreId;
import dev.regent.protocol.witness.StoreMark;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The files of one {@link WalStore}, which hold encrypted pieces of WAL called frames. Frames are
 * only ever appended. When a new timeline forks off, the old timeline's frames past the fork stay,
 * and a reader discards them.
 *
 * <p>A mark file beside the directory holds the last flushed position. It is written before that
 * position is confirmed to the primary, and its updates are not forced to disk. If the frames end
 * before the position in the mark file, the store has lost confirmed WAL (N6).
 */
final class FrameLog implements Closeable {
  private static final long FILE_BYTES = 16L << 20;
  private static final int MARK_BYTES = 20;
  private static final int SIZES_PER_CHECK = 256;
  private static final String DESCRIPTION = "store";
  private final Path directory;
  private final List<FrameFile> files;
  private final FileChannel mark;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(Frame.MOST_BYTES);
  private Contents contents;
  private long bytes;
  private boolean isDirty;
  private Optional<FrameWriter> tail = Optional.empty();

  private FrameLog(Path directory, Contents contents, List<FrameFile> files) throws IOException {
    this.directory = directory;
    this.contents = contents;
    this.files = files;
    this.bytes = files.stream().mapToLong(FrameFile::bytes).sum();
    this.mark =
        FileChannel.open(markOf(directory), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  /** Replaces whatever is in the directory with an empty store. */
  static FrameLog create(Path directory, Contents contents) throws IOException {
    delete(directory);
    Files.createDirectory(
        directory,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Files.write(
        markOf(directory),
        encodeMark(contents.extent(), ByteBuffer.allocate(MARK_BYTES)).array(),
        StandardOpenOption.CREATE,
        StandardOpenOption.SYNC);
    Directories.syncParentOf(directory);
    writeDescription(directory, contents);
    return new FrameLog(directory, contents, new ArrayList<>());
  }

  /**
   * Opens the store after a restart, and cuts off a write that was torn before it was confirmed.
   */
  static FrameLog recover(Path directory) throws IOException {
    Contents described = readDescription(directory);
    List<FrameFile> files = FrameFile.list(directory);
    List<FrameFile> torn = new ArrayList<>();
    WalPosition end =
        new WalPosition(described.extent().end().timeline(), described.extent().start());
    while (!files.isEmpty()) {
      FrameFile last = files.removeLast();
      FrameFile.Intact intact = last.scan(_ -> {});
      torn.add(last.withBytes(intact.bytes()));
      if (intact.bytes() > 0) {
        files.add(torn.getLast());
        end = intact.end();
        break;
      }
    }
    Extent extent = described.extent().to(end);
    if (!StoreRules.isCounted(extent, readMark(directory))
        || (!files.isEmpty() && !extent.start().isAtLeast(files.getFirst().start().lsn()))) {
      throw new IOException("%s lacks WAL that it has confirmed".formatted(directory));
    }
    for (FrameFile file : torn) {
      try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
        channel.truncate(file.bytes()).force(true);
      }
      if (file.bytes() == 0) {
        Files.delete(file.path());
      }
    }
    return new FrameLog(directory, described.with(extent), files);
  }

  static void delete(Path directory) throws IOException {
    Files.deleteIfExists(markOf(directory));
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
        for (Path file : entries) {
          Files.delete(file);
        }
      }
      Files.delete(directory);
    }
  }

  Contents contents() {
    return contents;
  }

  long bytes() {
    return bytes;
  }

  List<FrameFile> files() {
    return List.copyOf(files);
  }

  void describe(Contents next) throws IOException {
    writeDescription(directory, next);
    contents = next;
  }

  void append(Frame frame) throws IOException {
    if (files.isEmpty()
        || files.getLast().bytes() >= FILE_BYTES
        || !files.getLast().start().timeline().equals(frame.start().timeline())) {
      flush();
      if (tail.isPresent()) {
        tail.get().finish();
      }
      closeTail();
      files.add(new FrameFile(directory, frame.start(), 0));
      Files.createFile(files.getLast().path());
      Directories.syncParentOf(files.getLast().path());
    }
    if (tail.isEmpty()) {
      tail = Optional.of(new FrameWriter(files.getLast(), buffer));
    }
    tail.get().append(frame);
    isDirty = true;
    bytes += frame.size();
    files.set(files.size() - 1, files.getLast().withBytes(files.getLast().bytes() + frame.size()));
    contents = contents.with(contents.extent().to(frame.end()));
  }

  void flush() throws IOException {
    if (isDirty) {
      tail.orElseThrow().flush();
      mark.write(encodeMark(contents.extent(), buffer.clear()), 0);
      isDirty = false;
    }
  }

  /**
   * Deletes the files whose WAL lies entirely before {@code needed}, except the newest file (N9).
   */
  void dropBefore(Lsn needed) throws IOException {
    if (!hasFileBefore(needed) || !contents.extent().end().lsn().isAtLeast(needed)) {
      return;
    }
    describe(contents.with(contents.extent().from(Lsn.max(needed, contents.extent().start()))));
    while (hasFileBefore(needed)) {
      Files.delete(files.getFirst().path());
      bytes -= files.removeFirst().bytes();
    }
  }

  boolean hasFileBefore(Lsn needed) {
    return files.size() > 1 && needed.isAtLeast(files.get(1).start().lsn());
  }

  /** Checks that the newest files have the sizes with which they were written. */
  void requireSizes() throws IOException {
    if (tail.isPresent()) {
      tail.get().requireUnchanged();
    }
    for (FrameFile file :
        files.reversed().stream().skip(tail.isPresent() ? 1 : 0).limit(SIZES_PER_CHECK).toList()) {
      FrameFile.requireSize(file.path(), file.bytes());
    }
  }

  /**
   * Checks that the description file and the mark file on disk still belong to this store, so that
   * a restart would find it.
   */
  void requireDescribed() throws IOException {
    Contents described = readDescription(directory);
    if (!described.with(described.extent().to(contents.extent().end())).equals(contents)
        || !readMark(directory).id().equals(contents.extent().id())) {
      throw new IOException("%s has been replaced".formatted(directory));
    }
  }

  private static void writeDescription(Path directory, Contents contents) throws IOException {
    ByteArrayOutputStream encoded = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(encoded);
    out.writeInt(StoreWire.GREETING);
    contents.write(out);
    AtomicFile.secret(directory.resolve(DESCRIPTION))
        .write(Base64.getEncoder().encodeToString(encoded.toByteArray()), Durability.DURABLE);
  }

  private static Contents readDescription(Path directory) throws IOException {
    Path file = directory.resolve(DESCRIPTION);
    try (var in =
        new DataInputStream(
            Base64.getDecoder().wrap(new BufferedInputStream(Files.newInputStream(file))))) {
      if (in.readInt() != StoreWire.GREETING) {
        throw new IOException(file + " has an unknown format");
      }
      return Contents.read(in);
    } catch (EOFException cut) {
      throw new IOException(file + " is truncated", cut);
    }
  }

  private static Path markOf(Path directory) {
    return Path.of(directory + ".mark");
  }

  private static ByteBuffer encodeMark(Extent extent, ByteBuffer out) {
    return out.putLong(extent.id().value())
        .putInt(extent.end().timeline().number())
        .putLong(extent.end().lsn().value())
        .flip();
  }

  private static StoreMark readMark(Path directory) throws IOException {
    try (var in = new DataInputStream(Files.newInputStream(markOf(directory)))) {
      return new StoreMark(new StoreId(in.readLong()), StoreWire.readPosition(in));
    } catch (EOFException cut) {
      throw new IOException(markOf(directory) + " is truncated", cut);
    }
  }

  private void closeTail() throws IOException {
    Optional<FrameWriter> open = tail;
    tail = Optional.empty();
    if (open.isPresent()) {
      open.get().close();
    }
  }

  @Override
  public void close() throws IOException {
    try (mark) {
      closeTail();
    }
  }
}
