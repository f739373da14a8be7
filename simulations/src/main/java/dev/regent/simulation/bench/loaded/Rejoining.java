package dev.regent.simulation.bench.loaded;

/** The way in which a former primary became a standby. */
public enum Rejoining {
  FOLLOWED("as it was"),
  REWOUND("by a rewind"),
  COPIED("by a new copy");

  private final String text;

  Rejoining(String text) {
    this.text = text;
  }

  /**
   * Tells the way from the file {@code backup_label.old}, so that no system is asked. pg_rewind and
   * every copy write a new label, which PostgreSQL renames to that when it starts.
   *
   * @param before the file's text before the fault, which is empty if there was no such file
   */
  public static Rejoining of(String before, String after) {
    if (after.equals(before)) {
      return FOLLOWED;
    }
    return after.contains("BACKUP METHOD: pg_rewind") ? REWOUND : COPIED;
  }

  String text() {
    return text;
  }
}
