package dev.regent.simulation.mutants.scene.roles;

import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;

/**
 * S2, D1: in protection mode, the only member of S leaves recovery and dies before {@code Promoted}
 * is committed, so its WAL has diverged. The previous primary takes over again, and admits no
 * clients until that member confirms its WAL (R6). The member cannot leave S in this mode, so its
 * diverged data has to be replaced while it is still in S.
 */
public final class DivergedMember implements Directed {
  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(45).in(ProtectionMode.PROTECTION));
    SceneKit.require(cluster.primary().equals(SceneKit.A), "a is the primary at first");
    cluster.powerOff(SceneKit.A);
    SceneKit.step(
        cluster,
        SceneKit.seconds(20),
        () -> cluster.node(SceneKit.B).guard().orElseThrow().state().work().promoting());
    cluster.isolate(SceneKit.B);
    SceneKit.step(
        cluster, SceneKit.seconds(5), () -> cluster.world().server(SceneKit.B).isWritable());
    SceneKit.require(cluster.state().phase() instanceof Phase.Granted, "b is only granted");

    cluster.killGuard(SceneKit.B).runFor(SceneKit.seconds(1)).heal().powerOn(SceneKit.A);
    cluster.until(
        "a is granted",
        SceneKit.seconds(30),
        () -> cluster.holder().filter(SceneKit.A::equals).isPresent());

    cluster.startDaemon(SceneKit.B).settle();
  }
}
