package dev.regent.protocol.report;

import java.util.List;

/** How a primary reports that a switchover would not apply its settings. */
public final class LowerSettings {
  /** Ends the warning {@code pending-restart} of a primary that is to get lower values (M15). */
  public static final String NEED_PRIMARY_RESTART =
      "; for a lower value, the primary restarts without a switchover";

  private LowerSettings() {}

  /** Returns whether the node is a primary that waits for lower values. */
  public static boolean arePendingOn(NodeReport report) {
    return report.warnings().orElse(List.of()).stream()
        .anyMatch(one ->
            one.is(WarningCode.PENDING_RESTART) && one.message().endsWith(NEED_PRIMARY_RESTART));
  }
}
