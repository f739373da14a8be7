package dev.regent.simulation.untidy;

import dev.regent.protocol.Lsn;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.os.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A WAL archive that the user keeps with the commands from docs/operations/backup.md, in place of
 * Regent's backups.
 */
public record OwnArchive(Path directory) {
  /** Completes a segment that is not empty, and returns its name. */
  public static final String SWITCH_SEGMENT =
      "SELECT pg_walfile_name(pg_switch_wal() - 1) FROM pg_logical_emit_message(false, 'test', '')";

  private static final String ARCHIVE_COMMAND =
      "if test -f /archive/%f; then cmp %p /archive/%f; else t=$(mktemp /archive/new.XXXXXX)"
          + " && cp %p $t && sync $t && mv $t /archive/%f; fi";

  /** Creates the directory, in which any user may write. */
  public static OwnArchive create(Path directory) throws IOException {
    Files.setPosixFilePermissions(
        Files.createDirectories(directory), PosixFilePermissions.fromString("rwxrwxrwx"));
    return new OwnArchive(directory);
  }

  public Map<String, String> settings() {
    return Map.of(
        "archive_mode",
        "on",
        "archive_command",
        ARCHIVE_COMMAND.replace("/archive/", directory + "/"),
        "restore_command",
        "cp " + directory + "/%f %p");
  }

  /** Returns the settings with their values quoted for Regent's configuration file. */
  public Map<String, String> quotedSettings() {
    Map<String, String> quoted = new TreeMap<>(settings());
    quoted.replaceAll((_, value) -> '"' + value + '"');
    return quoted;
  }

  /** Waits until the archive has all that a recovery from its first segment to this one reads. */
  public void awaitHistoryOf(String segment) {
    Await.result(
        Launcher.WAIT_LIMIT,
        "the user's archive lacks no file up to " + segment,
        () -> missingUpTo(segment),
        List::isEmpty);
  }

  private List<String> missingUpTo(String segment) {
    int timeline = Integer.parseInt(segment.substring(0, 8), 16);
    Path history = directory.resolve("%08X.history".formatted(timeline));
    if (timeline > 1 && !Files.exists(history)) {
      return List.of(history.toString());
    }
    NavigableMap<Long, Integer> timelines = timelinesByFirstSegment(history, timeline);
    List<String> files = List.of(Objects.requireNonNull(directory.toFile().list()));
    long first =
        files.stream()
            .filter(name -> name.matches("\\p{XDigit}{24}"))
            .mapToLong(OwnArchive::numberOf)
            .reduce(numberOf(segment), Math::min);
    List<String> missing = new ArrayList<>();
    for (long number = first; number <= numberOf(segment); number++) {
      String name =
          "%08X%08X%08X"
              .formatted(timelines.floorEntry(number).getValue(), number / 256, number % 256);
      if (!files.contains(name)) {
        missing.add(name);
      }
    }
    return List.copyOf(missing);
  }

  private static long numberOf(String segment) {
    return Long.parseLong(segment.substring(8, 16), 16) * 256
        + Long.parseLong(segment.substring(16), 16);
  }

  /** Each line of a history file names a timeline and the position at which it ended. */
  private static NavigableMap<Long, Integer> timelinesByFirstSegment(Path history, int last) {
    NavigableMap<Long, Integer> timelines = new TreeMap<>();
    long first = 0;
    try {
      for (String line : last > 1 ? Files.readAllLines(history) : List.<String>of()) {
        if (!line.isBlank()) {
          String[] fields = line.split("\t", -1);
          timelines.put(first, Integer.parseInt(fields[0]));
          first = Lsn.parse(fields[1]).value() >> 24;
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    timelines.put(first, last);
    return timelines;
  }
}
