package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.service.ServiceContext;
import dev.regent.agent.service.pooler.probe.RoleProbe;
import dev.regent.protocol.pooler.PoolerReport;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Gives each {@link PortController} what it needs from this data node. A controller manages one
 * PgBouncer process, which serves one of the pooler's ports. No method blocks.
 */
final class PoolerSurroundings implements PortController.Surroundings {
  private final ServiceContext context;
  private final ServerContext server;
  private final RoleProbe roles;
  private final Supplier<List<PoolerReport.Port>> ports;
  private volatile Optional<PortSettings> settings = Optional.empty();

  PoolerSurroundings(
      ServiceContext context, ServerContext server, Supplier<List<PoolerReport.Port>> ports) {
    this.context = context;
    this.server = server;
    this.roles = new RoleProbe(server.sessions());
    this.ports = ports;
  }

  @Override
  public Optional<Routing> routing() {
    return context
        .voter()
        .state()
        .flatMap(
            voter -> voter.replica().state().map(state -> Routing.of(voter, state, context.now())));
  }

  void use(PortSettings next) {
    settings = Optional.of(next);
  }

  boolean hasSettings() {
    return settings.isPresent();
  }

  @Override
  public List<Peer> servers() {
    PostgresSettings own = server.settings();
    return Stream.concat(
            Stream.of(new Peer(own.node(), own.endpoint())),
            server.peers().now().stream().filter(peer -> own.trusts(peer.endpoint())))
        .filter(peer -> !server.peers().isExcluded(peer.endpoint()))
        .toList();
  }

  @Override
  public PortSettings settings() {
    return settings.orElseThrow();
  }

  @Override
  public Optional<Boolean> isPrimary(Peer silent) {
    return roles.isPrimary(silent.endpoint());
  }

  @Override
  public void verdictChanged() {
    context.sendReport();
  }

  /**
   * Sends the node's report once all of this node's PgBouncer processes have answered a request to
   * pause (see {@link DrainRequests}) and have no open transaction on the server that is to stop. A
   * switchover waits for the last process, so earlier reports would only delay the one that
   * matters.
   */
  @Override
  public void reportChanged() {
    if (ports.get().stream()
        .allMatch(port -> port.answered().isPresent() && port.blocker().isEmpty())) {
      context.sendReport();
    }
  }
}
