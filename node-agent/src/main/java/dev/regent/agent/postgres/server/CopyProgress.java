package dev.regent.agent.postgres.server;

import dev.regent.agent.os.PostgresFiles;
import dev.regent.protocol.report.NodeReport.Copying;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Tracks the progress of a running copy for {@code regent status}. It may be read from any thread.
 */
public final class CopyProgress {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /**
   * Counting files competes with the copy for the disk, so each count is followed by a pause this
   * many times as long.
   */
  private static final int REST = 20;

  private final PostgresFiles files;
  private volatile Optional<AtomicReference<Copying>> current = Optional.empty();

  CopyProgress(PostgresFiles files) {
    this.files = files;
  }

  /** A running measurement. It must be closed when the copy ends, whatever the outcome. */
  public interface Counting extends AutoCloseable {
    @Override
    void close();
  }

  /** Starts measuring how many of {@code total} bytes have arrived in {@code places}. */
  public Counting of(List<Path> places, long total) {
    return of(() -> places.stream().mapToLong(this::size).sum(), total);
  }

  /** Asks {@code done} from now on, on another thread, how many of {@code total} bytes are done. */
  public Counting of(LongSupplier done, long total) {
    AtomicReference<Copying> seen = new AtomicReference<>(new Copying(0, total, 0));
    current = Optional.of(seen);
    Thread counter =
        Thread.ofPlatform().daemon().name("copy-progress").start(() -> count(done, total, seen));
    return () -> {
      counter.interrupt();
      current = Optional.empty();
    };
  }

  private void count(LongSupplier done, long total, AtomicReference<Copying> seen) {
    long began = System.nanoTime();
    try {
      while (true) {
        long start = System.nanoTime();
        long bytes = done.getAsLong();
        long now = System.nanoTime();
        seen.set(new Copying(bytes, total, Duration.ofNanos(now - began).toMillis()));
        Thread.sleep(INTERVAL.plusNanos((now - start) * REST));
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  public Optional<Copying> now() {
    return current.map(AtomicReference::get);
  }

  /** Returns the size of a directory, or zero if it cannot be read, as when files vanish. */
  private long size(Path directory) {
    try {
      return files.sizeOfTree(directory);
    } catch (IOException gone) {
      return 0;
    }
  }
}
