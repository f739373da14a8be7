package dev.regent.controller.role.view;

import dev.regent.protocol.report.NodeReport;
import java.time.Duration;

/**
 * Assesses the WAL that a standby has received but not replayed. A promotion must replay all of it
 * first.
 */
public final class Backlog {
  /**
   * Of two standbys with the same WAL, a standby whose backlog exceeds the other's by more than
   * this is not chosen for promotion.
   */
  public static final long MUCH_BYTES = 64L << 20;

  private static final long UNTOLD_BYTES = 16L << 20;
  private static final Duration STILL = Duration.ofSeconds(5);

  private Backlog() {}

  /**
   * Returns whether the standby can replay its backlog within {@code limit}. A small backlog always
   * qualifies, because the replay rate of a nearly idle standby says nothing about its capacity.
   */
  public static boolean takesAtMost(Duration limit, NodeReport standby) {
    return !isLong(standby)
        || standby.replayTime().filter(time -> time.compareTo(limit) <= 0).isPresent();
  }

  /**
   * Returns whether the backlog is large and replay is blocked, for example by a query or by {@code
   * pg_wal_replay_pause()}.
   */
  public static boolean standsStill(NodeReport standby) {
    return isLong(standby) && still(standby).compareTo(STILL) >= 0;
  }

  /** Returns whether the backlog is large enough to mention to the operator. */
  public static boolean isLong(NodeReport standby) {
    return standby.postgres().unreplayed() > UNTOLD_BYTES;
  }

  /** Describes the backlog, as in {@code 700 MB of WAL to replay, which takes about 25 s}. */
  public static String text(NodeReport standby) {
    Duration still = still(standby);
    String pace =
        still.compareTo(STILL) >= 0
            ? "and has replayed nothing for " + spoken(still)
            : standby
                .replayTime()
                .map(time -> "which takes about " + spoken(time))
                .orElse("at a pace that is not known yet");
    return "%d MB of WAL to replay, %s".formatted(standby.postgres().unreplayed() >> 20, pace);
  }

  private static Duration still(NodeReport standby) {
    return Duration.ofMillis(standby.recovery().map(NodeReport.Recovery::stillMillis).orElse(0L));
  }

  public static String spoken(Duration time) {
    return time.compareTo(Duration.ofMinutes(2)) < 0
        ? Math.max(1, time.toSeconds()) + " s"
        : time.toMinutes() + " min";
  }
}
