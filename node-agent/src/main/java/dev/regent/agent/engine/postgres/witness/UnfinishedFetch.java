package dev.regent.agent.engine.postgres.witness;

import dev.regent.agent.engine.postgres.archive.HeldSegments;
import dev.regent.agent.engine.postgres.server.ServerContext;
import java.io.IOException;

/** What a fetch in batches leaves in pg_wal if it fails, or if its daemon is killed. */
public final class UnfinishedFetch {
  private UnfinishedFetch() {}

  /** Must be called before the server follows a primary or is promoted. */
  public static void cleanUp(ServerContext server) throws IOException {
    HeldSegments held = new HeldSegments(server);
    if (held.exists()) {
      FetchedSegments.deleteDrafts(server.layout());
      held.putBack();
    }
  }
}
