package dev.regent.simulation.checks;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Excuses a server that was promoted by hand until its guard has had time to kill it (H1). A guard
 * kills nothing during a pause, so that time begins again when the pause ends (H6). Until then,
 * either of the two primaries may be the one that has to go.
 */
final class ManualPromotionGrace {
  private static final long FOUND = 700 * Nanos.MILLI;

  private final World world;
  private final SortedMap<NodeId, Long> lastPaused = new TreeMap<>();

  ManualPromotionGrace(World world) {
    this.world = world;
  }

  /** Must be called after every event. */
  void observe(Postgres server) {
    if (world.node(server.node()).disk().isPaused()) {
      lastPaused.put(server.node(), world.now());
    }
  }

  boolean covers(Postgres server) {
    long since = world.now() - FOUND;
    boolean wasPaused = lastPaused.getOrDefault(server.node(), Long.MIN_VALUE) >= since;
    return wasPaused
        ? world.servers().stream().anyMatch(any -> any.facts().isPromotedByHand(0))
        : server.facts().isPromotedByHand(since);
  }
}
