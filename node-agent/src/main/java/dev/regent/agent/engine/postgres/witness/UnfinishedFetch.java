package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.archive.HeldSegments;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;

/**
 * Cleans up after a standby has fetched the witness's WAL in batches ({@link BatchedFetch}). Such a
 * fetch leaves files behind, especially if it fails or if its daemon is killed.
 */
public final class UnfinishedFetch {
  private UnfinishedFetch() {}

  /**
   * Deletes the fetch's temporary segments, and returns to pg_wal the segments that the fetch set
   * aside so that they could still be archived ({@link HeldSegments}). This must be called before
   * the server follows a primary or is promoted.
   */
  public static void cleanUp(ServerContext server) throws IOException {
    HeldSegments held = new HeldSegments(server);
    if (held.exists()) {
      FetchedSegments.deleteDrafts(server.layout());
      held.putBack();
    }
  }
}
