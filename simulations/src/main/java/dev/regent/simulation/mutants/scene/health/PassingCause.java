package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.simulation.mutants.Directed;

/**
 * F7, F9: Regent stops writes for lack of disk space, and resumes them once that shortage has
 * passed. If a second copy of the data, such as a backup that is being restored beside the live
 * server, is filling the volume, Regent deletes that copy first, and stops writes only if that is
 * not enough.
 */
public final class PassingCause implements Directed {
  @Override
  public void play() {
    WatchedCluster watched = new WatchedCluster();
    ModelVolume a = watched.a;
    watched.rest(1);
    watched.b.tables += watched.b.free() - 800;

    long tables = a.tables + a.free() - 1400;
    a.tables = tables;
    watched.write(6, () -> a.tables += 100);
    require(a.isStopped(), "a bulk load stops writes");
    a.tables = tables;
    watched.rest(11);
    require(!a.isStopped(), "the burst's threshold does not outlast the burst");

    a.tables = tables + 1000;
    watched.rest(2);
    watched.write(20, () -> require(false, "writes stay stopped below the threshold"));
    a.tables = tables + 600;
    watched.rest(11);
    require(!a.isStopped(), "a volume that is 92% full takes writes, as it did before");

    a.tables = tables;
    a.copy = 200;
    watched.rest(3);
    a.temporary = 500;
    watched.rest(3);
    require(a.temporary == 0 && a.copy > 0, "a query is canceled before a copy is given up");
    watched.write(
        40,
        () -> {
          a.copy += a.copy > 0 ? 20 : 0;
        });
    require(a.copy == 0 && !a.isStopped(), "a growing copy is given up");
  }
}
