package dev.regent.agent.service.health.space;

import dev.regent.agent.service.health.core.SpaceReading;
import dev.regent.agent.service.health.core.SpaceUsage;
import dev.regent.protocol.text.ByteFormat;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The warnings about a volume. They give sizes as whole percentages, so that they rarely change.
 */
final class SpaceTexts {
  private SpaceTexts() {}

  static Optional<String> warning(WatchedVolume.Result volume) {
    String subject = "The volume of " + volume.path();
    if (volume.measured().isReadOnly()) {
      return Optional.of(subject + " is mounted read-only.");
    }
    if (!volume.state().low()) {
      return Optional.of(subject + " has less than 10% of its inodes left. Delete unused files.")
          .filter(_ -> volume.lacksInodes() || volume.cannotCreateFiles());
    }
    SpaceReading reading = volume.reading();
    return Optional.of(
        "%s is running out of space: %d%% of %s is free.%s%s Free some space or enlarge the volume;"
                .formatted(
                    subject,
                    100 * reading.free() / reading.total(),
                    ByteFormat.of(reading.total()),
                    reading.usage().map(usage -> causes(usage, reading.total())).orElse(""),
                    volume.state().slotNamedAt().isPresent()
                        ? " That slot will be lost unless its consumer catches up."
                        : "")
            + " see regent space.");
  }

  private static String causes(SpaceUsage usage, long total) {
    long otherWal = usage.wal() - Math.max(usage.unarchived(), usage.slotBytes());
    return Stream.of(
            Map.entry("tables", usage.tables()),
            Map.entry("temporary files", usage.temporary()),
            Map.entry("unarchived WAL", usage.unarchived()),
            Map.entry(
                "WAL for the slot " + usage.slot().map(SpaceUsage.Slot::name).orElse(""),
                usage.slotBytes()),
            Map.entry("other WAL", otherWal),
            Map.entry("kept directories", usage.kept()),
            Map.entry("other files", usage.other()))
        .filter(
            cause -> cause.getValue() > 0 && cause.getValue() >= Math.min(total / 100, 1L << 30))
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .map(cause ->
            "%s (%d%%)".formatted(cause.getKey(), Math.ceilDiv(100 * cause.getValue(), total)))
        .collect(Collectors.joining(", ", " It holds ", "."));
  }

  static Optional<String> stopped(WatchedVolume.Result volume) {
    long unit = 16 << 20;
    return volume
        .state()
        .shortfall(volume.reading())
        .map(bytes ->
            "Writes resume when %s more is free on the volume of %s, at the latest."
                .formatted(ByteFormat.of(Math.ceilDiv(bytes, unit) * unit), volume.path()))
        .or(() ->
            volume
                .state()
                .stop()
                .map(_ ->
                    "Writes resume when the free space on the volume of %s has stopped shrinking."
                        .formatted(volume.path())));
  }
}
