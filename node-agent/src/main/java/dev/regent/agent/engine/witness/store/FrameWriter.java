package dev.regent.agent.engine.witness.store;

import dev.regent.agent.linux.process.Failure;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CRC32C;

/**
 * Appends frames, which are encrypted pieces of WAL, to the newest file of a {@link WalStore}.
 *
 * <p>A flush of a file that has grown must also write the file system's metadata. To avoid that, a
 * small frame that extends the file is followed by a padding of zeros, which the next frames
 * overwrite.
 */
final class FrameWriter implements Closeable {
  private static final int PADDING_BYTES = 1 << 20;
  private static final int PAGE_BYTES = 4 << 10;
  private static final int SMALL_BYTES = 32 << 10;
  private static final int EARLY_FLUSH_BYTES = 512 << 10;
  private static final Future<?> NO_FLUSH = CompletableFuture.completedFuture(true);

  /** The threads that flush in the background. Each store uses at most one of them at a time. */
  private static final ExecutorService FLUSHERS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("wal-store-flush").factory());

  private final Path path;
  private final FileChannel channel;
  private final CRC32C overwrittenSum = new CRC32C();
  private final ByteBuffer encoded;
  private int overwrittenBytes;
  private long end;
  private long size;
  private long unflushedBytes;
  private Future<?> earlyFlush = NO_FLUSH;

  /**
   * Opens the file for appending. The buffer must have room for the largest frame, and a direct
   * buffer saves a copy.
   */
  FrameWriter(FrameFile file, ByteBuffer buffer) throws IOException {
    this.encoded = buffer;
    this.path = file.path();
    this.channel = FileChannel.open(path, StandardOpenOption.WRITE);
    this.end = file.bytes();
    this.size = end;
  }

  void append(Frame frame) throws IOException {
    frame.write(encoded.clear());
    encoded.flip();
    if (end + frame.size() <= size) {
      overwrittenSum.update(encoded);
      overwrittenBytes += frame.size();
    } else {
      // The size is checked first, because this write would hide a truncation of the file by
      // restoring its size.
      requireUnchanged();
      overwrittenSum.reset();
      overwrittenBytes = 0;
      size = end + frame.size();
      if (frame.size() < SMALL_BYTES) {
        pad();
      }
    }
    write(encoded.rewind(), end);
    end += frame.size();
    unflushedBytes += frame.size();
    if (unflushedBytes >= EARLY_FLUSH_BYTES && earlyFlush.isDone()) {
      beginEarlyFlush();
    }
  }

  /** Lets the disk write the start of a large batch while the rest is being received. */
  private void beginEarlyFlush() throws IOException {
    awaitEarlyFlush();
    unflushedBytes = 0;
    earlyFlush =
        FLUSHERS.submit(() -> {
          channel.force(false);
          return true;
        });
  }

  /**
   * Waits for the background flush, and throws if it has failed. As with fsync on Linux, a failure
   * is reported only once. A later flush does not make up for it, so the caller must abandon the
   * store.
   */
  private void awaitEarlyFlush() throws IOException {
    try {
      earlyFlush.get();
    } catch (ExecutionException failed) {
      earlyFlush = NO_FLUSH;
      throw new IOException(
          "cannot flush %s: %s".formatted(path, Failure.describe(failed)), failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IOException("the flush of %s was interrupted".formatted(path), interrupted);
    }
  }

  private void write(ByteBuffer left, long position) throws IOException {
    while (left.hasRemaining()) {
      channel.write(left, position + left.position());
    }
  }

  /**
   * Extends the file with zeros. They are written page by page, because the kernel may cache one
   * large write as a unit, and would then flush that whole unit for each small frame that
   * overwrites a part of it.
   */
  private void pad() throws IOException {
    ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    for (int padded = 0; padded < PADDING_BYTES; padded += PAGE_BYTES) {
      write(page.clear(), size);
      size += PAGE_BYTES;
    }
  }

  void flush() throws IOException {
    try {
      channel.force(false);
    } finally {
      awaitEarlyFlush();
    }
    unflushedBytes = 0;
  }

  /**
   * Fails if the file has been truncated or replaced by an older copy (N6). An older copy has
   * either another size, or zeros in place of the newest frames.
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

  /** Removes the padding durably, because a restart expects padding only in the newest file. */
  void finish() throws IOException {
    requireUnchanged();
    if (size > end) {
      channel.truncate(end).force(true);
      size = end;
    }
  }

  @Override
  public void close() throws IOException {
    try (channel) {
      awaitEarlyFlush();
    }
  }
}
