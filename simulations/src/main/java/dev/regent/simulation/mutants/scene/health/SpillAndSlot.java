package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.simulation.mutants.Directed;

/**
 * F2, F4: a volume that is nearly full but not growing only causes a warning. Then a query's
 * temporary files fill it, and Regent cancels the query. Finally, the WAL that a replication slot
 * retains fills it, and after a notice period Regent lets PostgreSQL remove that WAL.
 */
public final class SpillAndSlot implements Directed {
  @Override
  public void play() {
    WatchedCluster watched = new WatchedCluster();
    ModelVolume a = watched.a;
    watched.rest(1);
    a.temporary = 1000;
    a.tables += a.free() - 800;
    watched.rest(6);
    require(a.state.low() && !a.state.saving() && a.temporary > 0, "92% gets only a warning");
    a.temporary += 100;
    watched.rest(6);
    require(a.temporary == 0, "the query is canceled");
    a.slot = a.free() - 600;
    watched.rest(20);
    require(a.slot > 0, "the slot's consumer gets notice");
    watched.rest(15);
    require(a.slot == 0 && !a.state.low(), "the slot is given up");
  }
}
