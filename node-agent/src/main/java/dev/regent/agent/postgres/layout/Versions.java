package dev.regent.agent.postgres.layout;

import java.io.IOException;

/** The supported major versions, and the version of a data directory. */
public final class Versions {

  /** The oldest major version that Regent manages. */
  public static final int OLDEST = 13;

  /** The newest one. */
  public static final int NEWEST = 18;

  private Versions() {}

  /** That of a data directory; the oldest where there is none, as what all versions know. */
  public static int of(Layout layout) {
    try {
      return layout
          .files()
          .read(layout.data().resolve("PG_VERSION"))
          .map(text -> Integer.parseInt(text.strip()))
          .orElse(OLDEST);
    } catch (IOException | NumberFormatException unreadable) {
      return OLDEST;
    }
  }
}
