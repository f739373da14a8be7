package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.vrrp.Check;
import dev.regent.simulation.scheme.vrrp.Notify;
import dev.regent.simulation.scheme.vrrp.VrrpRouter;
import dev.regent.simulation.scheme.vrrp.VrrpSettings;
import dev.regent.simulation.scheme.vrrp.VrrpSettings.TrackSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** The keepalived instances of all data nodes, which share one virtual IP address. */
final class Routers {
  private final Common common;
  private final SchemeCluster cluster;
  private final List<VrrpRouter> routers = new ArrayList<>();

  /**
   * The settings of a deployment's {@code keepalived.conf}.
   *
   * @param primary the VRRP priority of the node that is the primary at the start
   * @param standby the VRRP priority of every other node
   */
  record Usual(int primary, int standby, boolean preempt, Script script) {}

  /**
   * A deployment's {@code vrrp_script}; see {@link TrackSettings}.
   *
   * @param each the interval, written as in a scenario file
   */
  record Script(int weight, String each, int fall, int rise) {
    /**
     * Represents a configuration without a {@code vrrp_script}. The model that uses it must supply
     * a check that always succeeds.
     */
    static final Script NONE = new Script(1, "10s", 1, 1);
  }

  Routers(Common common, ModelSettings knobs, Usual usual, Function<SchemeHost, Scripts> scripts) {
    this.common = common;
    this.cluster = common.cluster();
    VrrpSettings first = settings(knobs, usual, "", usual.primary);
    VrrpSettings others = settings(knobs, usual, "standby-", usual.standby);
    for (SchemeHost host : cluster.dataHosts()) {
      Scripts mine = scripts.apply(host);
      VrrpSettings settings = host == cluster.primary() ? first : others;
      routers.add(new VrrpRouter(host, settings, mine.check, mine.onChange));
    }
    routers.forEach(router -> router.peers(routers));
  }

  /** The scripts that a node's keepalived runs. */
  record Scripts(Check check, Notify onChange) {}

  private static VrrpSettings settings(ModelSettings knobs, Usual usual, String who, int priority) {
    Script script = usual.script;
    return new VrrpSettings(
        knobs.number("vrrp." + who + "priority", priority),
        knobs.number("vrrp." + who + "router-id", 51),
        knobs.text("vrrp." + who + "password", "1111"),
        knobs.flag("vrrp.preempt", usual.preempt),
        knobs.time("vrrp.advert-interval", "1s"),
        new TrackSettings(
            knobs.number("check.weight", script.weight),
            knobs.time("check.interval", script.each),
            knobs.number("check.fall", script.fall),
            knobs.number("check.rise", script.rise)));
  }

  VrrpRouter of(SchemeHost host) {
    int place = cluster.dataHosts().indexOf(host);
    if (place < 0) {
      throw new IllegalArgumentException("no keepalived on " + host);
    }
    return routers.get(place);
  }

  /**
   * Starts keepalived in its settled state, with the address on the primary and the given result of
   * each node's check.
   */
  void begin(Predicate<SchemeHost> checkSucceeds) {
    for (SchemeHost host : cluster.dataHosts()) {
      of(host).beginAtRest(host == cluster.primary(), checkSucceeds.test(host));
      if (common.bootsDaemon()) {
        host.onBoot(() -> of(host).start());
      }
    }
  }

  boolean isMaster(SchemeHost host) {
    return host.hasData() && of(host).isMaster();
  }

  void end(SchemeHost host) {
    if (common.daemonCrashes()) {
      of(host).die();
    } else {
      of(host).stop();
    }
  }

  void freeze(SchemeHost host) {
    of(host).life().freeze(cluster.now());
  }

  void wake(SchemeHost host) {
    of(host).life().wake(cluster.now());
  }
}
