package dev.regent.agent.tool.doctor;

import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.Room;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.protocol.text.ByteFormat;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the latency and the free space of a disk. */
final class DiskChecks {
  private static final int WRITES = 40;
  private static final Duration LIMIT = Duration.ofSeconds(2);
  private static final int PAGE_BYTES = 8192;

  /**
   * A median fsync time above this causes a warning. A failover waits for about ten fsyncs in
   * sequence.
   */
  private static final Duration SLOW = Duration.ofMillis(20);

  private static final String ROOM = "room for a copy";

  /** The assumed copy rate, which is about what a network of 1 Gbit/s carries. */
  private static final long COPY_BYTES_PER_SECOND = 100L << 20;

  private DiskChecks() {}

  /** Measures the latency of writing and syncing one page, as the journal and the WAL do. */
  static Diagnosis speed(String about, PostgresFiles.User user, Path directory) {
    Path place = Volumes.existing(directory);
    try {
      List<Duration> syncs =
          syncs(user, place.resolve(".regent-doctor-" + ProcessHandle.current().pid()));
      syncs.sort(null);
      Duration median = syncs.get(syncs.size() / 2);
      String text =
          "%s: an fsync takes %.1f ms, and the slowest of %d took %.1f ms"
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
          about,
          "%s cannot be written: %s; check its owner, its mode and the volume"
              .formatted(place, failed.getMessage()));
    }
  }

  private static List<Duration> syncs(PostgresFiles.User user, Path file) throws IOException {
    PostgresFiles files = new PostgresFiles(user, file);
    files.createIfMissing(file);
    try (FileChannel channel = files.open(file, StandardOpenOption.WRITE)) {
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
      files.deleteUnsynced(file);
    }
  }

  /**
   * Reports about how long a reinitialization would take, and whether the new base backup would fit
   * beside the present data directory. If it would not, the present directory has to be deleted or
   * overwritten (D1).
   */
  static Diagnosis room(PostgresFiles files, Path data, boolean hasBackups) {
    try {
      return room(data, files.sizeOfTree(data), Room.spare(data), hasBackups);
    } catch (IOException unreadable) {
      return Diagnosis.look(ROOM, data + " cannot be read: " + unreadable.getMessage());
    }
  }

  static Diagnosis room(Path data, long used, long spare, boolean hasBackups) {
    String facts =
        "%s holds %s, which takes about %s to copy at 100 MB/s. Its volume can spare %s, so "
            .formatted(
                data,
                ByteFormat.of(used),
                DurationFormat.of(Duration.ofMinutes(1 + used / COPY_BYTES_PER_SECOND / 60)),
                ByteFormat.of(spare));
    if (spare >= used) {
      return Diagnosis.ok(ROOM, facts + "a new copy would be made beside it");
    }
    String order = "regent reinit --in-place, which deletes the data directory first";
    return Diagnosis.look(
        ROOM,
        facts
            + (hasBackups
                ? "a standby that has fallen behind would be repaired in place from the backups."
                    + " Any other new copy would need "
                : "a new copy would need ")
            + order
            + "; to avoid that, enlarge the volume");
  }

  /**
   * Warns of a file system on which allocating a file does not guarantee its space. Regent relies
   * on such an allocation: it keeps a reserve file, which it deletes to make room for WAL when the
   * volume is nearly full (F3).
   */
  static Optional<Diagnosis> reserve(Path data) {
    Path wal = data.resolve("pg_wal");
    return Volumes.type(wal)
        .filter(List.of("zfs", "btrfs")::contains)
        .map(type ->
            Diagnosis.look(
                "reserve for WAL",
                "%s is on %s, where Regent's reserve file may reserve nothing;".formatted(wal, type)
                    + " set a quota that you can raise in an emergency"));
  }

  private static double millis(Duration time) {
    return time.toNanos() / 1e6;
  }
}
