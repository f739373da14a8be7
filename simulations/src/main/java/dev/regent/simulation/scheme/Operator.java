package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.Database;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Nanos;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The operator who does by hand what a modeled deployment does not automate: a switchover, and a
 * single attempt to rejoin a server that is down while another is the primary.
 */
final class Operator {
  private static final long LOOKS_EACH = 100 * Nanos.MILLI;

  private final SchemeCluster cluster;
  private final long after;
  private final BiConsumer<SchemeHost, SchemeHost> rejoin;
  private final SortedMap<String, Long> downSince = new TreeMap<>();
  private final SortedMap<String, Boolean> done = new TreeMap<>();

  /**
   * Creates an operator who calls {@code rejoin} with a server and the primary once the server has
   * been down for {@code operator.rejoins-after}. The default of 0 means never.
   */
  Operator(SchemeCluster cluster, ModelSettings knobs, BiConsumer<SchemeHost, SchemeHost> rejoin) {
    this.cluster = cluster;
    this.after = knobs.time("operator.rejoins-after", "0s");
    this.rejoin = rejoin;
  }

  void begin() {
    if (after > 0) {
      look();
    }
  }

  private void look() {
    cluster.dataHosts().forEach(this::look);
    cluster.after(LOOKS_EACH, this::look);
  }

  private void look(SchemeHost host) {
    Database.State state = host.database().state();
    boolean isDown = state == Database.State.STOPPED || state == Database.State.EMPTY;
    if (!isDown) {
      downSince.remove(host.toString());
      return;
    }
    long since = downSince.computeIfAbsent(host.toString(), _ -> cluster.now());
    boolean isDue = cluster.now() - since >= after && host.runs();
    if (isDue && done.putIfAbsent(host.toString(), true) == null) {
      cluster
          .primariesSeen(host)
          .findFirst()
          .ifPresentOrElse(
              primary -> {
                cluster.action(host, "the operator makes it a standby of " + primary);
                rejoin.accept(host, primary);
              },
              () -> done.remove(host.toString()));
    }
  }

  /** Stops the primary, promotes the target, and starts the old primary as its standby. */
  static void switchover(SchemeHost to) {
    SchemeCluster cluster = to.cluster();
    SchemeHost from =
        cluster.dataHosts().stream()
            .filter(host -> host.database().isPrimary())
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("nobody to take over from"));
    cluster.action(from, "the operator stops it, to promote " + to);
    from.database().stop();
    to.database()
        .promote(() -> {
          from.database().follow(to);
          from.database().start();
        });
  }
}
