package dev.regent.simulation.mutants.scene.pooler;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import java.util.Set;

/**
 * E4: a standby's daemon loses contact with the primary's daemon. The standby's pooler stays open
 * to clients as long as it can connect to the primary's PostgreSQL server. When it cannot, it waits
 * for a failover, and closes if none follows.
 */
public final class SilentDaemons implements Directed {
  @Override
  public void play() {
    Cluster cluster = SceneKit.usual(73);
    WatchedPort port = new WatchedPort(cluster, B);
    port.reachesSilentPrimary = true;
    cluster.isolate(B);
    require(
        port.watch(seconds(20)).equals(Set.of(PoolerVerdict.SERVING)),
        "a standby that lost only its daemon's links serves");
    cluster.heal().cutBoth(A, B);
    var _ = port.watch(seconds(20));
    port.reachesSilentPrimary = false;
    require(
        port.watch(seconds(5)).equals(Set.of(PoolerVerdict.WAITING)),
        "it leaves the majority time for a failover");
    var _ = port.watch(seconds(5));
    require(port.verdict() == PoolerVerdict.PRIMARY_UNREACHABLE, "it closes if none comes");
  }
}
