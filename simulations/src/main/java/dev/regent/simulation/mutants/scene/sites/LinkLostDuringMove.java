package dev.regent.simulation.mutants.scene.sites;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Sites;

/**
 * X2: the link fails while the primary stops for a switchover between sites. The shutdown is clean,
 * but the first site has to stay active, because the second one lacks the last WAL.
 */
public final class LinkLostDuringMove implements Directed {
  @Override
  public void play() {
    Cluster first = SceneKit.usual(77);
    Sites sites = Sites.around(first).cutLink(true);
    first.runFor(seconds(2));
    sites.moveTo(sites.second());
    first.until("a stops", seconds(10), () -> !first.world().server(A).isPrimary());
    sites.cutLink(false).settleAt(first);
  }
}
