package dev.regent.simulation.world.node;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.http.view.Quorum;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.site.SiteReport;
import dev.regent.protocol.site.SiteState;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.Sim;
import dev.regent.simulation.world.postgres.Postgres;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/**
 * Carries reports between two sites, in place of the daemon's {@code SiteWatch}. Such a report
 * tells the other site what this site's ledger has committed, such as which site may have a
 * primary.
 *
 * <p>A data node publishes its report through a connection that its daemon keeps open to the local
 * PostgreSQL server. The report therefore disappears when the daemon or the server ends, and stays
 * readable while the daemon hangs.
 */
public final class SiteLink {
  private static final long PACE = 100 * Nanos.MILLI;

  private final Sim sim;
  private final SortedMap<NodeId, Published> published = new TreeMap<>();

  private record Published(SiteReport report, Life daemon, Life server) {}

  private SiteLink(Sim sim) {
    this.sim = sim;
  }

  /** Lets the data nodes of each site poll those of the other one from now on. */
  public static void start(List<Node> first, List<Node> second, Sim sim) {
    SiteLink link = new SiteLink(sim);
    Stream.concat(first.stream(), second.stream())
        .filter(node -> node.postgres().isPresent())
        .forEach(node -> {
          link.repeat(node, link::publish);
          link.repeat(node, link::poll);
        });
  }

  /**
   * Repeats a step, which runs only while the node has a running daemon that knows of the other
   * site. The step returns the nanoseconds until its next run.
   */
  private void repeat(Node node, ToLongBiFunction<Node, VoterState> step) {
    long pause =
        node.processes()
            .daemon()
            .filter(Life::isRunning)
            .flatMap(_ -> node.voter())
            .flatMap(VoterHost::state)
            .filter(voter -> voter.setup().database().site().isPresent())
            .map(voter -> step.applyAsLong(node, voter))
            .orElse(PACE);
    sim.agenda().after(pause + sim.delay(0, 5), () -> repeat(node, step));
  }

  private long publish(Node node, VoterState voter) {
    Optional<Life> server = node.postgres().flatMap(Postgres::life).filter(Life::isRunning);
    if (!Quorum.of(voter, node.clock().now()).held()) {
      published.remove(node.id());
    } else if (server.isPresent()) {
      voter
          .siteReport()
          .map(report ->
              new Published(report, node.processes().daemon().orElseThrow(), server.get()))
          .ifPresent(next -> published.put(node.id(), next));
    }
    return PACE;
  }

  private long poll(Node node, VoterState voter) {
    Optional<SiteState> site = voter.replica().state().flatMap(DatabaseState::site);
    if (site.isEmpty()) {
      voter.replica().state().ifPresent(_ -> record(node, Optional.empty()));
      return Nanos.SECOND;
    }
    for (DataNodeSettings other : voter.setup().database().site().orElseThrow().otherNodes()) {
      read(node.id(), other.node())
          .filter(report -> !site.get().hearing(report).equals(site.get()))
          .ifPresent(report ->
              sim.agenda()
                  .after(
                      sim.network().streamDelay(other.node(), node.id()),
                      node.processes().daemon().orElseThrow(),
                      () -> record(node, Optional.of(report))));
    }
    return site.get().isActive() ? Nanos.SECOND : PACE;
  }

  private Optional<SiteReport> read(NodeId reader, NodeId other) {
    return Optional.ofNullable(published.get(other))
        .filter(one -> !one.daemon().isEnded() && one.server().isRunning())
        .filter(_ -> sim.network().connects(reader, other))
        .map(Published::report);
  }

  private static void record(Node node, Optional<SiteReport> report) {
    node.ask(new Command.RecordSite(report, node.id().name()));
  }
}
