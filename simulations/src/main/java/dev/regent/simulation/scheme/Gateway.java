package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Life;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A loop that is meant to prevent split brain. It pings the gateway, which the witness stands in
 * for. It stops keepalived after several consecutive failures, and starts it again when the gateway
 * answers.
 */
final class Gateway {
  private final SchemeCluster cluster;
  private final Routers routers;
  private final boolean pinged;
  private final long each;
  private final int failures;
  private final SortedMap<String, Integer> failed = new TreeMap<>();

  Gateway(SchemeCluster cluster, Routers routers, ModelSettings knobs) {
    this.cluster = cluster;
    this.routers = routers;
    this.pinged = knobs.flag("gateway.pinged", false);
    this.each = knobs.time("gateway.interval", "1s");
    this.failures = knobs.number("gateway.failures", 3);
  }

  void begin() {
    if (!pinged) {
      return;
    }
    if (cluster.witnesses().isEmpty()) {
      throw new IllegalArgumentException("gateway.pinged needs a witness, which is the gateway");
    }
    for (SchemeHost host : cluster.dataHosts()) {
      loop(host, cluster.random().between(1, each));
      host.onBoot(() -> loop(host, 0));
    }
  }

  private void loop(SchemeHost host, long first) {
    Life life = host.process("ping");
    cluster.agenda().after(first, life, () -> ping(host, life));
  }

  private void ping(SchemeHost host, Life life) {
    SchemeHost gateway = cluster.witnesses().getFirst();
    boolean answers = gateway.runs() && cluster.wires().daemonsConnect(host.id(), gateway.id());
    int count = answers ? 0 : failed.getOrDefault(host.toString(), 0) + 1;
    boolean wasStopped = failed.getOrDefault(host.toString(), 0) >= failures;
    failed.put(host.toString(), count);
    if (count == failures) {
      cluster.decision(host, "the gateway did not answer %d pings".formatted(failures));
      routers.of(host).stop();
    } else if (answers && wasStopped) {
      routers.of(host).start();
    }
    cluster.agenda().after(each, life, () -> ping(host, life));
  }
}
