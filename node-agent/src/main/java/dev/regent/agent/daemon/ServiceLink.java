package dev.regent.agent.daemon;

import dev.regent.agent.backup.ClusterLink;
import dev.regent.agent.health.HealthService;
import dev.regent.agent.order.OrderGuard;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.CommandResult;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.text.MessageText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a data node's services to its replica of the ledger and to its agent's reports. */
record ServiceLink(
    ClusterSystem cluster,
    DatabaseName database,
    Supplier<Optional<NodeReport>> report,
    Optional<HealthService> health,
    OrderGuard orders)
    implements ClusterLink {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceLink.class);
  private static final Duration LIMIT = Duration.ofSeconds(2);

  @Override
  public Optional<DatabaseState> committed() {
    return cluster.view(database).state().flatMap(VoterState::committedState).map(orders::inForce);
  }

  @Override
  public Optional<PostgresView> postgres() {
    return report.get().map(NodeReport::postgres);
  }

  @Override
  public boolean isShortOfSpace() {
    return health.filter(HealthService::isShortOfSpace).isPresent();
  }

  @Override
  public void ask(Command command) {
    if (!isAccepted(command)) {
      LOG.debug("{} was not accepted, and will be sent again", MessageText.kind(command));
    }
  }

  boolean isAccepted(Command command) {
    return cluster
        .ask(database, orders.signed(command), LIMIT)
        .handle((result, _) -> result instanceof CommandResult.Accepted)
        .toCompletableFuture()
        .join();
  }

  HealthService.Link forHealth(DataNode.AgentWiring wiring) {
    Supplier<List<NodeReport>> others =
        () ->
            cluster.view(database).state().stream()
                .flatMap(voter -> voter.freshReports(wiring.clock().now()).stream())
                .filter(other -> !other.session().node().equals(wiring.self()))
                .toList();
    return new HealthService.Link(
        this::committed,
        () -> cluster.view(database).state().flatMap(voter -> voter.replica().state()),
        report,
        others,
        this::isAccepted,
        wiring.hooks().history());
  }
}
