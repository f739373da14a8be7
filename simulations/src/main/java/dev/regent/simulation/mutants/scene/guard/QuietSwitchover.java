package dev.regent.simulation.mutants.scene.guard;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.Optional;

/**
 * V7: after a switchover, the old primary runs as a standby. The guard must not kill it when the
 * deadline of its released token passes.
 */
public final class QuietSwitchover implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(20);
    cluster.ask(new Command.Switchover(Optional.of(SceneKit.B), false, "test"));
    cluster.expectPrimary(SceneKit.B, SceneKit.seconds(3));
    Postgres old = cluster.world().server(SceneKit.A);
    cluster.until(
        "a follows",
        SceneKit.seconds(3),
        () -> old.facts().isFollowing(cluster.world().server(SceneKit.B)));
    Life standby = old.life().orElseThrow();

    cluster.runFor(SceneKit.seconds(6));

    SceneKit.require(old.life().filter(now -> now == standby).isPresent(), "nobody killed it");
    cluster.settle();
  }
}
