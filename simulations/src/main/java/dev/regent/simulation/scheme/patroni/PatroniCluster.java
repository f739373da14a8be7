package dev.regent.simulation.scheme.patroni;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import java.util.List;
import java.util.Optional;

/** Patroni and HAProxy on every data node, and etcd on all nodes. */
public final class PatroniCluster {
  /** Models {@code Restart=on-failure} with {@code RestartSec=5s}. */
  private static final long RESTART = 5 * Nanos.SECOND;

  private static final long STARTS = Nanos.SECOND;

  private final SchemeCluster cluster;
  private final Etcd etcd;
  private final List<Patroni> patronis;
  private final List<HaProxy> proxies;

  /** Creates a cluster whose components have not started yet. */
  public PatroniCluster(SchemeCluster cluster, PatroniSettings settings) {
    this.cluster = cluster;
    this.etcd = new Etcd(cluster, settings.ttl());
    this.patronis =
        cluster.dataHosts().stream().map(host -> new Patroni(host, etcd, settings)).toList();
    this.proxies =
        cluster.dataHosts().stream()
            .map(host -> new HaProxy(host, settings.proxy(), patronis))
            .toList();
    patronis.forEach(each -> each.others(patronis));
  }

  /**
   * Starts all components as if they had been running for a while, with the primary holding the
   * leader key. If {@code boots} is set, Patroni and HAProxy start again whenever their machine
   * boots.
   */
  public void beginAtRest(boolean boots) {
    patronis.forEach(Patroni::beginAtRest);
    proxies.forEach(HaProxy::beginAtRest);
    cluster.clients().route(door -> proxies.get(place(door)).route());
    if (boots) {
      for (SchemeHost host : cluster.dataHosts()) {
        host.onBoot(() -> patroni(host).start(STARTS));
        host.onBoot(proxies.get(place(host))::start);
      }
    }
  }

  private int place(SchemeHost host) {
    int place = cluster.dataHosts().indexOf(host);
    if (place < 0) {
      throw new IllegalArgumentException("no Patroni on " + host);
    }
    return place;
  }

  private Patroni patroni(SchemeHost host) {
    return patronis.get(place(host));
  }

  /** Returns whether this node holds the leader key. */
  public boolean leads(SchemeHost host) {
    return etcd.isHeldBy(host);
  }

  /** Returns whether HAProxy's process exists. */
  public boolean hasProxy(SchemeHost host) {
    return proxies.get(place(host)).hasProcess();
  }

  /** Returns the Patroni process of this node. */
  public Life daemon(SchemeHost host) {
    return patroni(host).life();
  }

  /** Returns the HAProxy process of this node. */
  public Life proxy(SchemeHost host) {
    return proxies.get(place(host)).life();
  }

  public void startProxy(SchemeHost host) {
    proxies.get(place(host)).start();
  }

  /** Kills Patroni, which systemd then restarts. */
  public void kill(SchemeHost host) {
    patroni(host).die();
    cluster.agenda().after(RESTART, host.process("systemd"), () -> start(host));
  }

  /** Models {@code systemctl stop patroni}. */
  public void stop(SchemeHost host) {
    patroni(host).stop();
  }

  /** Models {@code systemctl start patroni}, which does nothing if Patroni is running. */
  public void start(SchemeHost host) {
    if (patroni(host).life().isEnded() && host.runs()) {
      patroni(host).start(STARTS);
    }
  }

  /** Switches over to this node, or gives it the key if there is no leader. */
  public void switchover(SchemeHost to) {
    Optional<SchemeHost> leader = etcd.leader();
    if (leader.isPresent() && leader.get() != to) {
      patroni(leader.get()).switchover(to);
    } else if (etcd.acquire(to)) {
      patroni(to).start(0);
    }
  }

  /** Models {@code patronictl pause} and {@code resume}. */
  public void pause(boolean paused) {
    patronis.forEach(each -> each.pause(paused));
  }
}
