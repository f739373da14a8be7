package dev.regent.simulation.mutants.scene.sync;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.util.List;

/**
 * S1: in protection mode, the only member of S is lost and another standby connects. A row that
 * only the new standby has confirmed must not be acknowledged until the ledger has that standby in
 * S (trace T1).
 */
public final class SwappedMember implements Directed {
  @Override
  public void play() {
    WorldSettings settings = WorldSettings.usual(28).threeDataNodes();
    Cluster cluster = Cluster.settled(settings.in(ProtectionMode.PROTECTION)).killGuard(SceneKit.C);
    cluster.until("S is b", SceneKit.seconds(30), () -> isMember(cluster, SceneKit.B));

    cluster.killGuard(SceneKit.B).startDaemon(SceneKit.C).runFor(SceneKit.seconds(30));

    cluster.startDaemon(SceneKit.B).settle();
  }

  private static boolean isMember(Cluster cluster, NodeId only) {
    return cluster.state().sync().members().equals(List.of(only));
  }
}
