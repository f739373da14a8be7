package dev.regent.agent.engine;

import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.Token;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.MessageText;
import dev.regent.protocol.wal.WalHistory;
import java.util.Optional;

/** The result of a job. */
public sealed interface JobResult {
  /** The job succeeded, and has no further result. */
  record Done() implements JobResult {}

  /** The server has left recovery, with this new timeline and end-of-recovery LSN (R6). */
  record Promoted(Token token, TimelineId timeline, Lsn endOfRecovery, Optional<WalHistory> history)
      implements JobResult {
    /** Creates the result of a server that has no timeline history. */
    public Promoted(Token token, TimelineId timeline, Lsn endOfRecovery) {
      this(token, timeline, endOfRecovery, Optional.empty());
    }
  }

  /**
   * The {@code synchronous_standby_names} that {@code rule} describes is in force for every
   * backend, and {@code x} is the insert LSN that was read after it took effect (S1).
   */
  record SyncInForce(Revision revision, SyncRule rule, Lsn x) implements JobResult {}

  /**
   * The primary stopped cleanly for a switchover. The standby that takes over needs the WAL up to
   * the end of the shutdown checkpoint.
   */
  record Stopped(Lsn shutdownCheckpointEnd) implements JobResult {}

  /**
   * The job failed.
   *
   * @param message what was wrong, where, what was expected, and what to do
   * @param retry whether another attempt can succeed without an operator's help
   */
  record Failed(ProblemCode code, String message, boolean retry) implements JobResult {
    /**
     * Hides secrets in the message and limits its length, because it may quote PostgreSQL's log or
     * a tool's output.
     */
    public Failed {
      message = MessageText.forReaders(message);
    }
  }
}
