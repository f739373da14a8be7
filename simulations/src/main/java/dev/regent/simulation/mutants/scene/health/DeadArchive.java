package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.require;

import dev.regent.simulation.mutants.Directed;

/** F2, F4, F6, F7: WAL that cannot be archived fills a volume, and then archiving works again. */
public final class DeadArchive implements Directed {
  @Override
  public void play() {
    WatchedCluster watched = new WatchedCluster();
    ModelVolume a = watched.a;
    a.other = 1500;
    Runnable load =
        () -> {
          a.unarchived += 100;
          a.slot += 100;
        };
    watched.write(8, load);
    require(a.state.low() && !a.isStopped(), "a warning comes first");
    watched.write(15, load);
    require(a.isStopped() && a.free() > 800, "writes stop early at this rate");
    watched.write(50, load);
    require(
        a.isStopped() && a.slot == a.unarchived, "a slot whose loss would free nothing is kept");
    require(watched.switchovers() == 0, "the primary stays");
    a.stubbornWriter = true;
    watched.write(20, load);
    watched.rest(5);
    a.other -= 800 - a.free();
    watched.rest(2);
    require(a.isStopped(), "writes do not resume at once just above the threshold");
    a.unarchived = 0;
    a.slot = 0;
    watched.rest(3);
    require(!a.isStopped(), "writes resume");
  }
}
