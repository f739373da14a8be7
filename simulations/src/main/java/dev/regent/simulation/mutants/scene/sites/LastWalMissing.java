package dev.regent.simulation.mutants.scene.sites;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.C;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Sites;

/**
 * X2: the target of a switchover between sites dies right after the first site has given up the
 * primary role. The other data node at the target's site lacks the last rows, and must not be
 * promoted without them.
 */
public final class LastWalMissing implements Directed {
  @Override
  public void play() {
    Cluster first = SceneKit.usual(73);
    Sites sites = Sites.around(first);
    Cluster second = sites.second();
    first.cutBoth(A, new NodeId("d")).runFor(seconds(2));
    sites.moveTo(second);
    SceneKit.step(first, seconds(20), () -> first.state().phase() instanceof Phase.Standby);
    second.powerOff(C).runFor(seconds(20));
    SceneKit.require(
        second.state().site().orElseThrow().isActive(), "the second site has the epoch");
    sites.settleAt(second.heal().powerOn(C));
  }
}
