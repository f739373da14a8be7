package dev.regent.agent.daemon;

import dev.regent.agent.daemon.security.LocalHttpProxy;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.service.pooler.PoolerService;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.NodeSettings;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.http.HttpOptions;
import dev.regent.controller.tls.MemberTls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Opens a node's HTTP port. In a secured cluster, it also opens the HTTPS port, and the Unix socket
 * through which root reaches that port.
 */
record HttpPorts(NodeParts node, NodeAccess access, NodeSecurity security) {
  /**
   * Serves HTTP on the voters' ActorSystem. If a port is in use, the daemon refuses to start,
   * unless PostgreSQL is already running. In that case it continues without HTTP and retries.
   */
  void open(Optional<MemberTls> tls) throws Refused {
    ClusterSettings cluster = node.settings().cluster();
    LocalSettings local = node.settings().local();
    List<HttpService> ports = new ArrayList<>();
    ports.add(listen(HttpOptions.of(cluster, local), shareWithGuard()));
    if (tls.isPresent()) {
      security.start(tls.get(), access, node);
      ports.add(
          listen(
              HttpOptions.of(cluster, local, tls.get(), node.latest()), HttpService.Turns.ALWAYS));
      NodeSettings self = cluster.node(local.self()).orElseThrow();
      node.services().start(LocalHttpProxy.socket(Path.of(local.runDirectory()), tls.get(), self));
    }
    if (access.dataNodes().stream().noneMatch(DataNode::wasRunning)) {
      ports.forEach(HttpService::requireFirst);
    }
  }

  private HttpService listen(HttpOptions options, HttpService.Turns turns) {
    HttpService port = new HttpService(access, options, turns);
    node.cluster().join().listen(port);
    return port;
  }

  /**
   * Shares the HTTP port with a guard. Only one guard can have the port, so it is the guard of the
   * first database cluster, to which health checks refer by default.
   */
  private HttpService.Turns shareWithGuard() {
    DatabaseContext first = access.contexts().getFirst();
    if (first.dataNode().isEmpty()) {
      return HttpService.Turns.ALWAYS;
    }
    boolean hasPooler =
        first.service(PoolerService.class).flatMap(PoolerService::status).isPresent();
    var handover = new HealthHandover(first.dataNode().get(), access, node.clock(), hasPooler);
    node.services().start(handover);
    return handover;
  }
}
