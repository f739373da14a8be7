package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ContinuedTimelines;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import java.io.IOException;
import java.util.Optional;

/**
 * Detects that the witness has received WAL from a primary which that primary no longer has, as
 * after a restore of its disk from a snapshot (D4). The lost WAL is not recovered from the witness,
 * which goes on to store the primary's new timeline. This check only notifies the operator.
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
