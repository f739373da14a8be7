package dev.regent.agent.postgres;

import dev.regent.protocol.report.NodeReport.Copying;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/** How the copy gets on that is being made, for {@code status}; any thread may ask. */
final class CopyProgress {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Counting many files takes from the disk that is written to: it rests that much longer. */
  private static final int REST = 20;

  private volatile Optional<AtomicReference<Copying>> current = Optional.empty();

  /** Ends with the copy, whatever became of it. */
  interface Counting extends AutoCloseable {
    @Override
    void close();
  }

  /** Counts from now on what comes into {@code places}, of {@code total} bytes. */
  Counting of(List<Path> places, long total) {
    AtomicReference<Copying> seen = new AtomicReference<>(new Copying(0, total, 0));
    current = Optional.of(seen);
    Thread counter =
        Thread.ofPlatform().daemon().name("copy-progress").start(() -> count(places, total, seen));
    return () -> {
      counter.interrupt();
      current = Optional.empty();
    };
  }

  private static void count(List<Path> places, long total, AtomicReference<Copying> seen) {
    long began = System.nanoTime();
    try {
      while (true) {
        long start = System.nanoTime();
        long bytes = places.stream().mapToLong(CopyProgress::size).sum();
        long now = System.nanoTime();
        seen.set(new Copying(bytes, total, Duration.ofNanos(now - began).toMillis()));
        Thread.sleep(INTERVAL.plusNanos((now - start) * REST));
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }

  Optional<Copying> now() {
    return current.map(AtomicReference::get);
  }

  /** Files that go meanwhile count nothing. */
  private static long size(Path directory) {
    try (Stream<Path> tree = Files.walk(directory)) {
      return tree.mapToLong(CopyProgress::sizeOfFile).sum();
    } catch (IOException | UncheckedIOException gone) {
      return 0;
    }
  }

  private static long sizeOfFile(Path file) {
    try {
      return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) ? Files.size(file) : 0;
    } catch (IOException gone) {
      return 0;
    }
  }
}
