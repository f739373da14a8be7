package dev.regent.simulation.mutants.scene.sites;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Sites;
import dev.regent.simulation.world.base.WorldProbe;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * X3, X4: an operator forces a failover to the second site while the first site still serves and
 * only the link between the sites is down. The first site has a failover of its own meanwhile. It
 * becomes the standby site when the link is back.
 */
public final class ForcedWhileServing implements Directed {
  @Override
  public void play() {
    Cluster first = SceneKit.usual(76);
    Sites sites = Sites.around(first);
    Cluster second = sites.second();
    SortedSet<NodeId> setAside = new TreeSet<>();
    // The simulator reports a deletion only when it cleans up a data directory that was set aside
    // earlier. A rewind sets none aside, so a deletion proves that the diverged directory was first
    // preserved, and not overwritten.
    first
        .world()
        .watch(
            new WorldProbe() {
              @Override
              public void deleted(NodeId node) {
                setAside.add(node);
              }
            });
    sites.cutLink(true).force(second);
    first.killPostmaster(A, false).expectPrimary(B, seconds(20)).settle();
    second.settle();
    sites.cutLink(false).settleAt(second);
    require(sites.check().lost() > 0, "the first site had rows of its own");
    require(setAside.containsAll(List.of(A, B)), "the diverged directories were set aside");
    sites.moveTo(first).settleAt(first);
  }
}
