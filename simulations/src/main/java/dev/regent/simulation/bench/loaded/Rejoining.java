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
   * Determines how the server rejoined, by comparing the text of its file {@code backup_label.old}
   * before and after the fault. This works for every system, because pg_rewind and every base
   * backup write a new {@code backup_label}, which PostgreSQL renames to that file when it starts.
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
