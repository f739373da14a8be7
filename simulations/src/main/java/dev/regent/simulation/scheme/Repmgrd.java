package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.cluster.Database;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Models repmgr's daemon on a data node. A standby that loses its upstream retries a number of
 * times, and then holds an election. If it reaches a majority of the remaining nodes, the standby
 * with the most WAL is promoted and the others follow it. A standby that is the only remaining node
 * promotes itself. The source is repmgr's manual, "Automatic failover with repmgrd".
 */
final class Repmgrd {
  private static final long MONITORS_EACH = 2 * Nanos.SECOND;

  private final SchemeHost host;
  private final SchemeCluster cluster;
  private final Settings settings;
  private Life life = new Life("repmgrd");
  private int attempts;
  private boolean paused;

  /**
   * The settings of {@code repmgr.conf}.
   *
   * @param attempts {@code reconnect_attempts}
   * @param interval {@code reconnect_interval}, in nanoseconds
   * @param witness whether a node without data is registered as a witness
   * @param consensus {@code primary_visibility_consensus}
   */
  record Settings(int attempts, long interval, boolean witness, boolean consensus) {
    static Settings of(ModelSettings knobs) {
      return new Settings(
          knobs.number("repmgr.reconnect-attempts", 6),
          knobs.time("repmgr.reconnect-interval", "10s"),
          knobs.flag("repmgr.witness", false),
          knobs.flag("repmgr.primary-visibility-consensus", false));
    }
  }

  Repmgrd(SchemeHost host, Settings settings) {
    this.host = host;
    this.cluster = host.cluster();
    this.settings = settings;
  }

  void start() {
    if (!life.isEnded()) {
      life.end();
    }
    life = host.process("repmgrd");
    attempts = 0;
    Life mine = life;
    cluster.agenda().after(cluster.random().between(1, MONITORS_EACH), mine, () -> monitor(mine));
  }

  Life life() {
    return life;
  }

  void pause(boolean is) {
    paused = is;
  }

  private void monitor(Life mine) {
    Database own = host.database();
    long next = MONITORS_EACH;
    if (paused || !own.isStandby() || own.upstream() == host || sees(own.upstream())) {
      attempts = 0;
    } else {
      attempts++;
      cluster.decision(
          host,
          "repmgrd cannot reach %s, attempt %d of %d"
              .formatted(own.upstream(), attempts, settings.attempts));
      next = settings.interval;
      if (attempts >= settings.attempts) {
        attempts = 0;
        elect(own.upstream());
      }
    }
    cluster.agenda().after(next, mine, () -> monitor(mine));
  }

  private boolean sees(SchemeHost other) {
    return cluster.reachable(host).anyMatch(each -> each == other) && other.database().admits();
  }

  /** Returns the other nodes that take part in an election, without the failed primary. */
  private List<SchemeHost> siblings(SchemeHost failed) {
    return Stream.concat(
            cluster.dataHosts().stream().filter(other -> other.database().isInRecovery()),
            settings.witness ? cluster.witnesses().stream() : Stream.of())
        .filter(other -> other != host && other != failed)
        .toList();
  }

  private void elect(SchemeHost failed) {
    List<SchemeHost> siblings = siblings(failed);
    List<SchemeHost> visible =
        siblings.stream()
            .filter(other -> cluster.reachable(host).anyMatch(each -> each == other))
            .filter(other -> !other.hasData() || other.database().isStandby())
            .toList();
    boolean isMinority = !siblings.isEmpty() && 2 * (visible.size() + 1) <= siblings.size() + 1;
    boolean isSeen = visible.stream().anyMatch(other -> canSee(other, failed));
    if (isMinority) {
      cluster.decision(host, "repmgrd sees no majority, so no promotion");
    } else if (settings.consensus && isSeen) {
      cluster.decision(host, "repmgrd: another node sees the primary, so no promotion");
    } else if (best(visible) == host) {
      cluster.decision(host, "repmgrd promotes this node");
      host.database().promote(() -> lead(visible));
    }
  }

  private boolean canSee(SchemeHost other, SchemeHost failed) {
    return failed.database().admits() && cluster.wires().daemonsConnect(other.id(), failed.id());
  }

  private SchemeHost best(List<SchemeHost> visible) {
    return Stream.concat(Stream.of(host), visible.stream())
        .filter(SchemeHost::hasData)
        .max(
            Comparator.<SchemeHost>comparingInt(other -> other.database().log().size())
                .thenComparing(other -> other.id(), Comparator.reverseOrder()))
        .orElseThrow();
  }

  private void lead(List<SchemeHost> visible) {
    visible.stream().filter(SchemeHost::hasData).forEach(other -> other.database().follow(host));
  }
}
