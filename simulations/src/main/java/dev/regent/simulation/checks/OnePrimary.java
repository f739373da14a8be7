package dev.regent.simulation.checks;

import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.Inspector;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.List;

/**
 * I1: at most one PostgreSQL server is writable.
 *
 * <p>There are two exceptions. When a frozen machine wakes up, its server may run a moment before
 * its guard does (H4). {@link NothingLost} checks that this loses no acknowledged write (H5). A
 * server that is promoted by hand does not count until its guard has had time to notice it.
 */
public final class OnePrimary implements Inspector {
  /** How long a server may run before its guard does when a machine wakes up (H4). */
  static final long WAKING = 150 * Nanos.MILLI;

  private final World world;
  private final ManualPromotionGrace byHand;

  public OnePrimary(World world) {
    this.world = world;
    this.byHand = new ManualPromotionGrace(world);
  }

  @Override
  public void happened() {
    int writable = 0;
    for (Postgres server : world.servers()) {
      byHand.observe(server);
      writable += server.isWritable() ? 1 : 0;
    }
    if (writable > 1) {
      requireExcuses();
    }
  }

  /**
   * Returns whether any server is writable, apart from those that the two exceptions to I1 cover.
   */
  boolean hasPrimary() {
    return world.servers().stream().anyMatch(this::counts);
  }

  private void requireExcuses() {
    if (world.servers().stream().filter(this::counts).count() > 1) {
      throw new Violation("I1: two writable servers: " + names());
    }
  }

  private boolean counts(Postgres server) {
    return server.isWritable()
        && !server.facts().isJustWoken(world.now() - WAKING)
        && !byHand.covers(server);
  }

  private List<String> names() {
    return world.servers().stream()
        .filter(this::counts)
        .map(server -> server.node() + " on timeline " + server.timeline())
        .toList();
  }
}
