package dev.regent.simulation.mutants.scene.pooler;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Set;

/**
 * E4: the pooler on a primary that is cut off closes its port to clients within the duration of one
 * lease, and reopens it by itself when the network is back.
 */
public final class CutOffPrimary implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(71);
    WatchedPort port = new WatchedPort(cluster, A);
    cluster.isolate(A);
    var _ = port.watch(millis(4200));
    require(port.verdict() == PoolerVerdict.CUT_OFF, "the pooler closes when the lease has ended");
    require(port.watch(seconds(70)).equals(Set.of(PoolerVerdict.CUT_OFF)), "it stays closed");
    cluster.heal();
    require(!port.watch(seconds(5)).contains(PoolerVerdict.WAITING), "it opens only with a server");
    require(port.verdict() == PoolerVerdict.SERVING, "it reopens");
  }
}
