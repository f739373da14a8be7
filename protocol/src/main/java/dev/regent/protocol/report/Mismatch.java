package dev.regent.protocol.report;

import java.util.Arrays;
import java.util.Optional;

/**
 * A reason why a node's server could misread what the primary has written (A5). Each standby
 * compares itself with its primary and reports the result as a warning, so the result outlasts both
 * the primary and the coordinator.
 */
public enum Mismatch {
  RELEASE(WarningCode.OLDER_RELEASE, "has an older release of PostgreSQL than the primary"),
  COLLATION(WarningCode.COLLATION_VERSION, "has another collation version than the primary");

  /** Ends the warning of a standby that has a suitable release installed, but does not run it. */
  public static final String CURED_BY_RESTART = "Restart its PostgreSQL.";

  private final WarningCode code;
  private final String text;

  Mismatch(WarningCode code, String text) {
    this.code = code;
    this.text = text;
  }

  public static Optional<Mismatch> of(NodeReport report) {
    return Arrays.stream(values()).filter(one -> report.warns(one.code)).findFirst();
  }

  /**
   * Returns whether another node is the better primary. That includes a node that lacks a library
   * or a locale, and release 0.5.0 reports another collation version under that code too.
   */
  public static boolean isLastResort(NodeReport report) {
    return of(report).isPresent() || report.warns(WarningCode.CANNOT_SERVE);
  }

  public static boolean isCode(String code) {
    return Arrays.stream(values()).anyMatch(one -> one.code.text().equals(code));
  }

  /** Completes a sentence whose subject is the node. */
  public String text() {
    return text;
  }
}
