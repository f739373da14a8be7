package dev.regent.agent.daemon.watch;

import dev.regent.agent.service.Service;
import dev.regent.agent.service.Tasks;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.WarningCode;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when this node listens on an address other than the one that the other nodes use to reach
 * it.
 */
public final class AddressWatch implements Service {

  private static final Logger LOG = LoggerFactory.getLogger(AddressWatch.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final ClusterSettings cluster;
  private final NodeId self;
  private final ClusterSystem system;
  private final Map<DatabaseName, String> warned = new HashMap<>();
  private Optional<String> loopback = Optional.empty();
  private boolean isResolved;

  public AddressWatch(ClusterSettings cluster, NodeId self, ClusterSystem system) {
    this.cluster = cluster;
    this.self = self;
    this.system = system;
  }

  /** Checks on a thread of its own, because a name server may be slow. */
  @Override
  public void start(Tasks tasks) {
    tasks.every("addresses", INTERVAL, this::check);
  }

  private void check() {
    // The host name is resolved only once. The daemon bound its ports at startup, so a later change
    // in name resolution has no effect on them.
    if (!isResolved) {
      List<String> hosts = cluster.nodes().stream().map(NodeSettings::host).toList();
      loopback = loopback(cluster.node(self).orElseThrow().host(), hosts, AddressWatch::resolve);
      isResolved = true;
    }
    cluster.databases().forEach(database -> check(database.name()));
  }

  /**
   * Sends the warning to the database's voter at every check, because a voter that restarts forgets
   * it. Only changes are logged.
   */
  private void check(DatabaseName database) {
    Optional<String> found =
        loopback.or(() -> system.view(database).state().flatMap(AddressWatch::moved));
    Optional<String> before = Optional.ofNullable(warned.remove(database));
    found.ifPresent(message -> warned.put(database, message));
    if (!found.equals(before)) {
      LOG.warn("warning={} {}", WarningCode.NODE_ADDRESS, found.orElse("is over"));
    }
    if (found.isPresent() || before.isPresent()) {
      system.tell(database, WarningCode.NODE_ADDRESS, found);
    }
  }

  /**
   * Returns a warning if the host {@code own} resolves to a loopback address while another node's
   * host does not.
   */
  static Optional<String> loopback(
      String own, List<String> hosts, Function<String, Optional<InetAddress>> resolver) {
    return resolver
        .apply(own)
        .filter(InetAddress::isLoopbackAddress)
        .filter(_ ->
            hosts.stream()
                .flatMap(host -> resolver.apply(host).stream())
                .anyMatch(address -> !address.isLoopbackAddress()))
        .map(address ->
            ("this node's host %s resolves to the loopback address %s, which the other nodes cannot"
                    + " reach; put the machine's real address into /etc/hosts or into the cluster"
                    + " configuration, and restart Regent")
                .formatted(own, address.getHostAddress()));
  }

  private static Optional<String> moved(VoterState voter) {
    return voter
        .replica()
        .state()
        .filter(voter.setup()::hasMoved)
        .flatMap(state -> state.member(voter.setup().self()))
        .map(Member::cluster)
        .map(
            ("the ledger has the address %s for this node, and the cluster configuration has"
                    + " another; the ledger adopts new addresses once a majority of the voters has"
                    + " moved, but a single node has to be removed and added again")
                ::formatted);
  }

  private static Optional<InetAddress> resolve(String host) {
    try {
      return Optional.of(InetAddress.getByName(host));
    } catch (UnknownHostException _) {
      // A name that does not resolve is reported by the separate warning host-names.
      return Optional.empty();
    }
  }
}
