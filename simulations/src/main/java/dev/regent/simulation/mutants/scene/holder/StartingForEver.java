package dev.regent.simulation.mutants.scene.holder;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.postgres.Postgres;

/** R5: PostgreSQL hangs during startup on the only node that may become the primary. */
public final class StartingForEver implements Directed {

  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(16);
    cluster.powerOff(SceneKit.B).runFor(SceneKit.seconds(8));
    Postgres server = cluster.world().server(SceneKit.A);
    Life before = server.life().orElseThrow();
    cluster.killPostmaster(SceneKit.A, false);
    SceneKit.step(
        cluster, SceneKit.seconds(5), () -> server.life().filter(now -> now != before).isPresent());

    cluster.node(SceneKit.A).freezePostgres(true);

    cluster.runFor(SceneKit.seconds(60));
    SceneKit.require(cluster.isServing(SceneKit.A), "it serves again");
    cluster.powerOn(SceneKit.B).settle();
  }
}
