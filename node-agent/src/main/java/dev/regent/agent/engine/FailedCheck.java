package dev.regent.agent.engine;

import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a failed health check proves about a server whose postmaster is running (R9).
 *
 * <p>An SQL error counts as an answer. The server that sent it is alive and may be serving its
 * clients. The cause is often in the catalogs, which every other node has too, so a failover would
 * not help. A server is considered unresponsive only if it does not answer.
 *
 * @param state the SQLSTATE of the failure
 * @param lastAnswer what this postmaster showed in its last successful check
 * @param isInProduction whether the control file shows a server that has left recovery
 */
public record FailedCheck(String state, Optional<PostgresView> lastAnswer, boolean isInProduction) {
  /**
   * The SQLSTATEs which mean that the server is starting, stopping or has crashed, or that the
   * cause is unknown.
   */
  private static final Set<String> NOT_RUNNING = Set.of("57P01", "57P02", "57P03", "99999");

  /**
   * Returns whether a failure with this SQLSTATE is an answer from a running server. Class 08 is
   * not, because it means that the connection failed or timed out.
   */
  public static boolean isAnswer(String state) {
    return !state.startsWith("08") && !NOT_RUNNING.contains(state);
  }

  /**
   * Returns the state of the server to report after this failure.
   *
   * @param blank a view of this server without any WAL position
   */
  public PostgresView view(PostgresView blank) {
    if (!isAnswer(state)) {
      return blank.with(
          lastAnswer.isPresent() ? PostgresStatus.UNRESPONSIVE : PostgresStatus.STARTING);
    }
    // Reuse the last answer, unless it shows a standby that has since been promoted. That server
    // may be writable, so it must be reported as a primary (V4).
    return lastAnswer
        .filter(last -> last.status().isOutOfRecovery() || !isInProduction)
        .orElse(blank.with(isInProduction ? PostgresStatus.PRIMARY : PostgresStatus.STARTING));
  }
}
