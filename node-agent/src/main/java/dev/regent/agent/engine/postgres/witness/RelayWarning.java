package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.Warnings;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.WarningCode;
import java.util.Optional;

/**
 * Maintains the primary's warning about the witness's WAL store. While the {@link Relay} fails,
 * that failure is shown in place of a warning about a gap in the store.
 */
final class RelayWarning implements AutoCloseable {
  private final Warnings warnings;
  private final NodeId witness;
  private Optional<String> failure = Optional.empty();
  private Optional<Lsn> gapEnd = Optional.empty();
  private boolean isClosed;

  RelayWarning(Warnings warnings, NodeId witness) {
    this.warnings = warnings;
    this.witness = witness;
  }

  /** Sets or clears the reason why the witness is not receiving WAL. */
  synchronized void failing(Optional<String> why) {
    if (!why.equals(failure)) {
      failure = why;
      publish();
    }
  }

  /** Notes that a new store lacks the WAL before {@code start}, which the standbys may need. */
  synchronized void skippedTo(Lsn start) {
    gapEnd = Optional.of(start);
    publish();
  }

  /** Ends the warning about a gap once the standbys have flushed past it. */
  synchronized void standbysAt(Lsn flushed) {
    if (gapEnd.filter(flushed::isAtLeast).isPresent()) {
      gapEnd = Optional.empty();
      publish();
    }
  }

  private void publish() {
    if (!isClosed) {
      warnings.set(
          WarningCode.WITNESS_WAL,
          failure
              .map(why -> "the witness %s is not receiving WAL: %s".formatted(witness, why))
              .or(() -> gapEnd.map(this::describeGap)));
    }
  }

  private String describeGap(Lsn start) {
    return ("the witness %s has begun a new store at %s, because PostgreSQL could not send the WAL"
            + " before it; no standby can take over until it has caught up to there, so bring a"
            + " standby back")
        .formatted(witness, start);
  }

  @Override
  public synchronized void close() {
    failure = Optional.empty();
    gapEnd = Optional.empty();
    publish();
    isClosed = true;
  }
}
