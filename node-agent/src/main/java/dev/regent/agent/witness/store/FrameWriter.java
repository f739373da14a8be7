package dev.regent.agent.witness.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/**
 * Appends frames to the newest file of a store.
 *
 * <p>A flush of a file that has grown must also write the file system's metadata. A small frame
 * that extends the file is therefore followed by zeros, which the next frames overwrite.
 */
final class FrameWriter implements Closeable {
  private static final int PADDING_BYTES = 256 << 10;
  private static final int PAGE_BYTES = 4 << 10;
  private static final int SMALL_BYTES = 32 << 10;
  private final Path path;
  private final FileChannel channel;
  private final CRC32C overwrittenSum = new CRC32C();
  private int overwrittenBytes;
  private long end;
  private long size;

  FrameWriter(FrameFile file) throws IOException {
    this.path = file.path();
    this.channel = FileChannel.open(path, StandardOpenOption.WRITE);
    this.end = file.bytes();
    this.size = end;
  }

  void append(Frame frame) throws IOException {
    byte[] encoded = frame.encode();
    if (end + encoded.length <= size) {
      overwrittenSum.update(encoded);
      overwrittenBytes += encoded.length;
    } else {
      // This write would restore the size of a file that has been truncated.
      requireUnchanged();
      overwrittenSum.reset();
      overwrittenBytes = 0;
      size = end + encoded.length;
      if (encoded.length < SMALL_BYTES) {
        pad();
      }
    }
    write(encoded, end);
    end += encoded.length;
  }

  private void write(byte[] bytes, long position) throws IOException {
    for (ByteBuffer left = ByteBuffer.wrap(bytes); left.hasRemaining(); ) {
      channel.write(left, position + left.position());
    }
  }

  /** Writes page by page, because the kernel may cache and flush one large write as a unit. */
  private void pad() throws IOException {
    byte[] page = new byte[PAGE_BYTES];
    for (int padded = 0; padded < PADDING_BYTES; padded += PAGE_BYTES) {
      write(page, size);
      size += PAGE_BYTES;
    }
  }

  void flush() throws IOException {
    channel.force(false);
  }

  /**
   * An older copy of the file has either another size, or zeros in place of the newest frames (N6).
   */
  void requireUnchanged() throws IOException {
    FrameFile.requireSize(path, size);
    if (overwrittenBytes > 0) {
      CRC32C found = new CRC32C();
      try (InputStream in = Files.newInputStream(path)) {
        in.skipNBytes(end - overwrittenBytes);
        found.update(in.readNBytes(overwrittenBytes));
      }
      if (found.getValue() != overwrittenSum.getValue()) {
        throw new IOException(path + " has lost its newest WAL");
      }
    }
  }

  /** Removes the zeros durably, because a restart expects them only in the newest file. */
  void finish() throws IOException {
    requireUnchanged();
    if (size > end) {
      channel.truncate(end).force(true);
      size = end;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
