package dev.regent.simulation.bench.speed;

import java.util.Locale;

/**
 * A measured quantity. Each is a row in the tables that compare the speed of Regent with that of
 * other systems.
 */
public enum Figure {
  SWITCHOVER("Planned switchover", "%.2f"),
  CRASH("PostgreSQL crashes on the primary", "%.2f"),
  FIRST_SWITCHOVER("First switchover after the daemons have started", "%.2f"),
  CROWDED_SWITCHOVER("Switchover under pgbench with 400 sessions", "%.2f"),
  RESTART("All three machines restart", "%.1f"),
  CPU("CPU, in percent of one core", "%.1f"),
  CROWDED_CPU("CPU with 400 idle sessions", "%.1f"),
  RESIDENT_MEMORY("Resident memory in MiB", "%.0f"),
  ANONYMOUS_MEMORY("Anonymous memory in MiB", "%.0f");

  private final String title;
  private final String format;

  Figure(String title, String format) {
    this.title = title;
    this.format = format;
  }

  String title() {
    return title;
  }

  String text(double value) {
    return String.format(Locale.ROOT, format, value);
  }
}
