package dev.regent.simulation.mutants.scene.sites;

import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Sites;
import java.util.Optional;

/**
 * X1, X3: the standby site loses its link to the active site, and takes over neither by itself nor
 * on a failover command that does not accept data loss.
 */
public final class LinkDown implements Directed {
  @Override
  public void play() {
    Cluster first = SceneKit.usual(72);
    Sites sites = Sites.around(first);
    Cluster second = sites.second();
    sites.cutLink(true);
    second.runFor(seconds(20)).ask(new Command.Failover(Optional.empty(), false, "an operator"));
    second.runFor(seconds(10));
    sites.cutLink(false).settleAt(first);
  }
}
