package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.Routers.Script;
import dev.regent.simulation.scheme.Routers.Scripts;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.patroni.PatroniCluster;
import dev.regent.simulation.scheme.patroni.PatroniSettings;
import dev.regent.simulation.scheme.patroni.PatroniSettings.Proxy;
import dev.regent.simulation.scheme.vrrp.Check;
import dev.regent.simulation.scheme.vrrp.Notify;

/**
 * Models Patroni with etcd and a watchdog. An address for HAProxy is held by keepalived, with
 * priorities 101 and 100, and with {@code pkill -0 haproxy} as a check of weight 2 every 2 s. A
 * step such as {@code kill daemon} acts on Patroni, unless the setting {@code daemon} names another
 * component.
 */
final class PatroniModel implements Scheme {
  private static final Routers.Usual KEEPALIVED =
      new Routers.Usual(101, 100, true, new Script(2, "2s", 1, 1));

  private final Common common;
  private final SchemeCluster scheme;
  private final Routers routers;
  private final PatroniCluster cluster;
  private final String daemon;

  PatroniModel(Common common, ModelSettings knobs) {
    this.common = common;
    this.scheme = common.cluster();
    this.daemon = knobs.word("daemon", "patroni", "haproxy", "keepalived");
    this.cluster = new PatroniCluster(scheme, settings(knobs));
    this.routers =
        new Routers(
            common, knobs, KEEPALIVED, host -> new Scripts(() -> check(host), Notify.NOBODY));
  }

  private static PatroniSettings settings(ModelSettings knobs) {
    long ttl = knobs.time("ttl", "30s");
    boolean hasWatchdog = knobs.word("watchdog.mode", "required", "off").equals("required");
    long margin = knobs.time("watchdog.safety-margin", "5s");
    int lagBytes = knobs.number("maximum-lag-on-failover", 1_048_576);
    return new PatroniSettings(
        ttl,
        knobs.time("loop-wait", "10s"),
        knobs.time("retry-timeout", "10s"),
        lagBytes / knobs.number("bytes-per-row", 2_048),
        knobs.flag("watches-leader-key", true),
        hasWatchdog ? ttl - margin : 0,
        new Proxy(
            knobs.time("haproxy.inter", "3s"),
            knobs.number("haproxy.fall", 3),
            knobs.number("haproxy.rise", 2)));
  }

  private Check.Result check(SchemeHost host) {
    return cluster.hasProxy(host) ? Check.Result.SUCCESS : Check.Result.FAILURE;
  }

  @Override
  public void begin() {
    cluster.beginAtRest(common.bootsDaemon());
    routers.begin(_ -> true);
  }

  @Override
  public boolean leads(SchemeHost host) {
    return cluster.leads(host);
  }

  @Override
  public void daemonEnds(SchemeHost host) {
    switch (daemon) {
      case "haproxy" -> cluster.proxy(host).end();
      case "keepalived" -> routers.end(host);
      default -> {
        if (common.daemonCrashes()) {
          cluster.kill(host);
        } else {
          cluster.stop(host);
        }
      }
    }
  }

  @Override
  public void daemonStarts(SchemeHost host) {
    switch (daemon) {
      case "haproxy" -> cluster.startProxy(host);
      case "keepalived" -> routers.of(host).start();
      default -> cluster.start(host);
    }
  }

  @Override
  public void daemonFreezes(SchemeHost host) {
    switch (daemon) {
      case "haproxy" -> cluster.proxy(host).freeze(scheme.now());
      case "keepalived" -> routers.freeze(host);
      default -> cluster.daemon(host).freeze(scheme.now());
    }
  }

  @Override
  public void daemonWakes(SchemeHost host) {
    switch (daemon) {
      case "haproxy" -> cluster.proxy(host).wake(scheme.now());
      case "keepalived" -> routers.wake(host);
      default -> cluster.daemon(host).wake(scheme.now());
    }
  }

  @Override
  public void switchover(SchemeHost to) {
    cluster.switchover(to);
  }

  @Override
  public void failover(SchemeHost to) {
    cluster.switchover(to);
  }

  @Override
  public boolean pause(boolean paused) {
    cluster.pause(paused);
    return true;
  }
}
