package dev.regent.agent.doctor;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** How quick a disk is, and how much room it has. */
final class DiskChecks {
  private static final int WRITES = 40;
  private static final Duration LIMIT = Duration.ofSeconds(2);
  private static final int PAGE_BYTES = 8192;

  /** Some ten of these one after the other are part of each failover. */
  private static final Duration SLOW = Duration.ofMillis(20);

  private static final double GIGABYTE = 1e9;

  private DiskChecks() {}

  /** Writes a page and waits for the disk, again and again, as journal and WAL do. */
  static Diagnosis speed(String about, Path directory) {
    Path place = existing(directory);
    try {
      List<Duration> syncs = syncs(place);
      syncs.sort(null);
      Duration median = syncs.get(syncs.size() / 2);
      String text =
          "%s: a write is safe after %.1f ms, the slowest of %d after %.1f ms"
              .formatted(place, millis(median), syncs.size(), millis(syncs.getLast()));
      return median.compareTo(SLOW) <= 0
          ? Diagnosis.ok(about, text)
          : Diagnosis.look(
              about,
              text
                  + ". Each commit and each step of a failover waits for that; use a local SSD, or"
                  + " raise the timings (docs/configuration.md)");
    } catch (IOException failed) {
      return Diagnosis.bad(
          about, "%s cannot be written: %s; mend it".formatted(place, failed.getMessage()));
    }
  }

  private static List<Duration> syncs(Path place) throws IOException {
    Path file = Files.createTempFile(place, ".regent-doctor", "");
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      List<Duration> syncs = new ArrayList<>();
      long began = System.nanoTime();
      while (syncs.size() < WRITES && System.nanoTime() - began < LIMIT.toNanos()) {
        long before = System.nanoTime();
        channel.write(ByteBuffer.allocate(PAGE_BYTES));
        channel.force(false);
        syncs.add(Duration.ofNanos(System.nanoTime() - before));
      }
      return syncs;
    } finally {
      Files.delete(file);
    }
  }

  /** A lost standby is copied anew beside its old directory, which stays until that is done. */
  static Diagnosis room(Path data) {
    String about = "room for a copy";
    File place = existing(data).toFile();
    double free = place.getUsableSpace() / GIGABYTE;
    try {
      double used = size(data) / GIGABYTE;
      String text =
          String.format(
              Locale.ROOT, "%s: %.1f GB are free, the database has %.1f GB", place, free, used);
      return free >= used
          ? Diagnosis.ok(about, text)
          : Diagnosis.look(
              about,
              text
                  + ". A new copy is made beside the old one, so this node could not get one; make"
                  + " room, or the volume larger");
    } catch (IOException unreadable) {
      return Diagnosis.look(about, data + " cannot be read: " + unreadable.getMessage());
    }
  }

  private static long size(Path data) throws IOException {
    AtomicLong bytes = new AtomicLong();
    if (Files.isDirectory(data)) {
      Files.walkFileTree(
          data,
          new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
              bytes.addAndGet(attributes.size());
              return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException gone) {
              // A server that runs deletes files all the time.
              return FileVisitResult.CONTINUE;
            }
          });
    }
    return bytes.get();
  }

  /** The directory itself, or the one that it would be made in. */
  private static Path existing(Path directory) {
    Path place = directory;
    while (!Files.isDirectory(place)) {
      Path parent = place.getParent();
      place = parent == null ? Path.of("/") : parent;
    }
    return place;
  }

  private static double millis(Duration time) {
    return time.toNanos() / 1e6;
  }
}
