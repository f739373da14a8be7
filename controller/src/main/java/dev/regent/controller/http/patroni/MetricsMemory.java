package dev.regent.controller.http.patroni;

import dev.regent.protocol.DatabaseName;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** What {@code /metrics} knows from one request to the next; any thread may use it. */
public final class MetricsMemory {
  private final InstantSource wall;

  private final Map<DatabaseName, Instant> redundantAt = new ConcurrentHashMap<>();

  public MetricsMemory(InstantSource wall) {
    this.wall = wall;
  }

  /** When it was last found redundant; that is now, if it is. */
  Optional<Instant> redundantAt(DatabaseName database, boolean now) {
    if (now) {
      redundantAt.put(database, wall.instant());
    }
    return Optional.ofNullable(redundantAt.get(database));
  }
}
