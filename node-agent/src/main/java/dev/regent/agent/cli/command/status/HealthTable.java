package dev.regent.agent.cli.command.status;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.terminal.Table;
import dev.regent.agent.cli.terminal.Text;
import dev.regent.protocol.text.ByteFormat;
import dev.regent.protocol.text.DurationFormat;
import java.time.Duration;

/**
 * Formats the health data in a status: each data node's free disk space, the date of its last
 * checksum scan that found no damaged page, and how close it is to transaction ID wraparound.
 */
public final class HealthTable {
  private HealthTable() {}

  /** Returns a line for each data node, with its fullest volume. */
  static Text summary(JsonObject status) {
    Table table = Table.withHeader("NODE", "FREE SPACE", "LAST CLEAN SCAN", "WRAPAROUND");
    for (JsonObject node : status.objects("health")) {
      table.row(
          node.shown("node"),
          node.objects("volumes").stream().findFirst().map(HealthTable::free).orElse("-"),
          scan(node),
          node.number("wraparoundPercent").map(percent -> percent + "%").orElse("-"));
    }
    return status.objects("health").isEmpty()
        ? new Text()
        : new Text().blankLine().add(table.lines());
  }

  /** Returns a line for each volume. */
  public static Text volumes(JsonObject status) {
    Table table = Table.withHeader("NODE", "FREE SPACE", "FREE INODES", "VOLUME OF");
    for (JsonObject node : status.objects("health")) {
      node.objects("volumes")
          .forEach(one ->
              table.row(node.shown("node"), free(one), one.shown("freeInodes"), one.shown("path")));
    }
    return table.lines();
  }

  private static String free(JsonObject volume) {
    long free = volume.number("freeBytes").orElse(0L);
    return "%s (%d%%)%s"
        .formatted(
            ByteFormat.of(free),
            100 * free / Math.max(1, volume.number("totalBytes").orElse(0L)),
            volume
                .number("leftMs")
                .map(Duration::ofMillis)
                .map(left -> left.toDays() > 2 ? left.toDays() + " days" : DurationFormat.of(left))
                .map(", full in "::concat)
                .orElse(""));
  }

  private static String scan(JsonObject node) {
    if (!node.is("checksums")) {
      return node.text("checksums").isPresent() ? "no readable checksums" : "-";
    }
    String last =
        node.is("damaged")
            ? "damaged"
            : node.text("lastCleanScanAt").map(at -> at.replaceFirst("T.*", "")).orElse("none yet");
    return last + (node.is("scanning") ? ", scanning" : "");
  }
}
