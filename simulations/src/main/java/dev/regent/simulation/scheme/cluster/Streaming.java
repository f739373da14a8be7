package dev.regent.simulation.scheme.cluster;

import dev.regent.simulation.world.base.Nanos;
import java.util.List;

/** Models replication: every few milliseconds, each standby receives its upstream's new rows. */
public final class Streaming {
  private static final long EACH = 10 * Nanos.MILLI;

  private final SchemeCluster cluster;
  private final List<SchemeHost> hosts;

  Streaming(SchemeCluster cluster, List<SchemeHost> hosts) {
    this.cluster = cluster;
    this.hosts = List.copyOf(hosts);
  }

  void start() {
    hosts.forEach(this::stream);
    cluster.after(EACH, this::start);
  }

  private void stream(SchemeHost standby) {
    if (isStreaming(standby)) {
      Database upstream = standby.database().upstream().database();
      standby.database().log().streamFrom(upstream.log());
      upstream.log().confirm(standby.database().log().size());
    }
  }

  /** Sends the last rows of a server that shuts down cleanly to its connected standbys. */
  void flush(SchemeHost stopping) {
    hosts.stream()
        .filter(standby -> standby.database().upstream() == stopping)
        .forEach(this::stream);
  }

  /** Returns whether the standby is connected to its upstream and has not diverged from it. */
  public boolean isStreaming(SchemeHost standby) {
    Database mine = standby.database();
    SchemeHost upstream = mine.upstream();
    return upstream != standby
        && mine.isStandby()
        && upstream.database().answers()
        && cluster.wires().serversConnect(standby.id(), upstream.id())
        && mine.log().isPrefixOf(upstream.database().log());
  }

  /** Returns whether {@code pg_stat_replication} on the upstream shows a standby. */
  public boolean hasStandby(SchemeHost upstream) {
    return hosts.stream()
        .anyMatch(standby -> standby.database().upstream() == upstream && isStreaming(standby));
  }
}
