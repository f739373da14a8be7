package dev.regent.simulation.mutants.scene.guard;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.postgres.Postgres;

/** H3: a server is started by hand while the guard is not armed. */
public final class Stranger implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(19);
    Postgres server = cluster.world().server(SceneKit.B);
    cluster.killDaemon(SceneKit.B).killPostmaster(SceneKit.B, false).runFor(SceneKit.millis(200));
    SceneKit.require(server.start(424_242), "it starts");

    cluster.runFor(SceneKit.seconds(2));

    SceneKit.require(!server.isAnythingLeft(), "the guard kills what it did not start");
    cluster.startDaemon(SceneKit.B).settle();
  }
}
