package dev.regent.controller.http.metrics;

import dev.regent.controller.http.patroni.LocalNode;
import dev.regent.controller.http.view.Quorum;
import dev.regent.protocol.DatabaseName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What the monitoring routes remember between requests. Any thread may use it. */
public final class MetricsMemory {
  private final InstantSource wall;

  private final Map<DatabaseName, Instant> redundantAt = new ConcurrentHashMap<>();

  private final Map<DatabaseName, Instant> quorumAt = new ConcurrentHashMap<>();

  public MetricsMemory(InstantSource wall) {
    this.wall = wall;
  }

  /**
   * Returns when the database was last found redundant.
   *
   * @param now whether it is redundant at present, in which case the current time is recorded first
   */
  Optional<Instant> redundantAt(DatabaseName database, boolean now) {
    if (now) {
      redundantAt.put(database, wall.instant());
    }
    return Optional.ofNullable(redundantAt.get(database));
  }

  /**
   * Returns when a request last found this node in contact with a majority, or {@link
   * Instant#EPOCH} if none has yet.
   */
  public Instant quorumAt(LocalNode node) {
    DatabaseName database = node.voter().setup().database().name();
    if (Quorum.of(node.voter(), node.now()).held()) {
      quorumAt.put(database, wall.instant());
    }
    return quorumAt.getOrDefault(database, Instant.EPOCH);
  }
}
