package dev.regent.protocol.text;

import java.util.List;
import java.util.Locale;

/** Formats a size for people. Each unit is 1024 of the one before, as in PostgreSQL. */
public final class ByteFormat {
  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");

  private ByteFormat() {}

  public static String of(long bytes) {
    if (bytes < 1024) {
      return bytes + " B";
    }
    int unit = (63 - Long.numberOfLeadingZeros(bytes)) / 10;
    return String.format(
        Locale.ROOT, "%.1f %s", bytes / (double) (1L << (unit * 10)), UNITS.get(unit));
  }
}
