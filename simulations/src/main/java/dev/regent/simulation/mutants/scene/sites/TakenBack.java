package dev.regent.simulation.mutants.scene.sites;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Sites;

/**
 * X2, X3: the second site's daemons hang during a switchover to it. An operator forces the primary
 * role back to the first site while the only node with all rows is down.
 */
public final class TakenBack implements Directed {
  @Override
  public void play() {
    Cluster first = SceneKit.usual(75);
    Sites sites = Sites.around(first);
    Cluster second = sites.second();
    first.world().sim().network().link(A, B).cutStreams(true);
    second.world().nodes().forEach(node -> node.freezeDaemon(true));
    first.runFor(seconds(10));
    sites.moveTo(second);
    first.until(
        "the first site hands over",
        seconds(20),
        () -> first.state().phase() instanceof Phase.Standby);
    first.powerOff(A).runFor(seconds(10));
    sites.force(first);
    first.runFor(seconds(10)).heal().powerOn(A).settle();
    second.world().nodes().forEach(node -> node.freezeDaemon(false));
    require(sites.settleAt(first).check().lost() == 0, "no row is lost");
  }
}
