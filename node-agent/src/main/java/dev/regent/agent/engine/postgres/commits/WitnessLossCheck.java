package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ContinuedTimelines;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.util.Optional;

/**
 * Detects that the WAL which the witness keeps goes beyond the WAL that the primary still has (D4).
 * The witness then continues on the primary's timeline, so the lost WAL is not recovered, and this
 * check only notifies the operator.
 */
public record WitnessLossCheck(ServerContext server, long segmentBytes) {
  /** Compares the end of the witness's WAL with the history of this primary's timeline. */
  public void run(TimelineId timeline, WalPosition storeEnd) throws IOException {
    if (storeEnd.timeline().equals(timeline)) {
      return;
    }
    Optional<WalPosition> loss =
        new ContinuedTimelines(server.layout()).lossInStream(timeline, storeEnd, segmentBytes);
    if (loss.isPresent()) {
      PossibleLoss.WITNESSED_COMMITS.add(
          server,
          ("Acknowledged commits may be lost. A primary came back with its WAL ending at %s, as"
                  + " from an older snapshot, but the witness had received WAL up to %s.")
              .formatted(loss.get(), storeEnd));
    }
  }
}
