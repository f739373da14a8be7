package dev.regent.simulation.script;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.checks.SitesCheck;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.SimNetwork;
import dev.regent.simulation.world.node.Node;
import dev.regent.simulation.world.postgres.Postgres;
import java.time.Duration;
import java.util.Optional;

/**
 * Two simulated sites. The first has the data nodes a and b and the witness w, and the second has
 * the data nodes c and d and the witness v. They share one virtual clock, so time passes for both
 * when a script waits on either.
 */
public record Sites(Cluster first, Cluster second, SitesCheck check) {
  private static final String BY = "the scenario";
  private static final Duration BOUND = Duration.ofSeconds(90);

  /**
   * Adds a second site to a serving cluster as the manual describes, and waits until it follows.
   */
  public static Sites around(Cluster first) {
    World second = first.world().addSecondSite();
    SitesCheck check = new SitesCheck(first.world(), second);
    first.world().watch(check);
    second.watch(check);
    for (Node node : first.world().nodes()) {
      node.stopDaemon();
      node.startDaemon();
      first.forLonger(first.thanLease()).settle();
    }
    return new Sites(first, Cluster.of(second), check).settleAt(first);
  }

  /** Waits until this site serves and every server of the other site follows its primary. */
  public Sites settleAt(Cluster active) {
    active.settle().until("the other site follows", BOUND, () -> isFollowed(active)).settle();
    check.settledOn(active.world().server(active.primary()));
    return this;
  }

  /** Returns whether this site has converged, and the other one is its standby. */
  boolean isFollowed(Cluster active) {
    World standby = other(active).world();
    return Convergence.missing(active.world()).isEmpty()
        && standby.database().filter(state -> state.phase() instanceof Phase.Standby).isPresent()
        && standby.nodes().stream().noneMatch(Node::hasVip)
        && standby.servers().stream()
            .allMatch(
                server -> server.facts().isFollowing(active.world().server(active.primary())));
  }

  /** Orders a planned move to the first data node of this site, if the other site has a leader. */
  public Sites moveTo(Cluster site) {
    NodeId target = site.world().servers().getFirst().node();
    other(site)
        .world()
        .leader()
        .ifPresent(leader -> leader.ask(new Command.Switchover(Optional.of(target), false, BY)));
    return this;
  }

  /** Orders this site to take over with {@code --accept-data-loss}. */
  public Sites force(Cluster site) {
    check.forced();
    site.ask(new Command.Failover(Optional.empty(), true, BY));
    return this;
  }

  /** Cuts or restores all connections between the sites. */
  public Sites cutLink(boolean isCut) {
    SimNetwork network = first.world().sim().network();
    for (Postgres here : first.world().servers()) {
      for (Postgres there : second.world().servers()) {
        network.link(here.node(), there.node()).cut(isCut);
        network.link(there.node(), here.node()).cut(isCut);
      }
    }
    return this;
  }

  private Cluster other(Cluster site) {
    return site.equals(first) ? second : first;
  }
}
