package dev.regent.simulation.scheme.patroni;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Life;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Models HAProxy on one node. It asks each node's Patroni whether it is the primary, and sends
 * clients to the first server that is up.
 */
final class HaProxy {
  private final SchemeHost host;
  private final SchemeCluster cluster;
  private final PatroniSettings.Proxy settings;
  private final List<Server> servers = new ArrayList<>();
  private Life life = new Life("haproxy");

  private static final class Server {
    private final Patroni patroni;
    private boolean up;
    private int inARow;

    Server(Patroni patroni) {
      this.patroni = patroni;
    }
  }

  HaProxy(SchemeHost host, PatroniSettings.Proxy settings, List<Patroni> patronis) {
    this.host = host;
    this.cluster = host.cluster();
    this.settings = settings;
    patronis.forEach(patroni -> servers.add(new Server(patroni)));
  }

  Life life() {
    return life;
  }

  /** Returns whether {@code pkill -0 haproxy} finds the process, even if it is frozen. */
  boolean hasProcess() {
    return host.runs() && !life.isEnded();
  }

  void beginAtRest() {
    start();
    servers.forEach(server -> server.up = server.patroni.saysPrimary());
  }

  void start() {
    life.end();
    life = host.process("haproxy");
    Life mine = life;
    for (Server server : servers) {
      server.up = false;
      server.inARow = 0;
      long first = cluster.random().between(1, settings.inter());
      cluster.agenda().after(first, mine, () -> check(server, mine));
    }
  }

  private void check(Server server, Life mine) {
    boolean isUp =
        server.patroni.saysPrimary()
            && cluster.wires().daemonsConnect(host.id(), server.patroni.host().id());
    server.inARow = isUp == server.up ? 0 : server.inARow + 1;
    if (server.inARow >= (isUp ? settings.rise() : settings.fall())) {
      server.up = isUp;
      server.inARow = 0;
    }
    cluster.agenda().after(settings.inter(), mine, () -> check(server, mine));
  }

  /** Returns the server for a client, or empty if HAProxy is not running or no server is up. */
  Optional<SchemeHost> route() {
    if (!life.isRunning()) {
      return Optional.empty();
    }
    return servers.stream()
        .filter(server -> server.up)
        .map(server -> server.patroni.host())
        .filter(SchemeHost::runs)
        .filter(server -> cluster.wires().serversConnect(host.id(), server.id()))
        .findFirst();
  }
}
