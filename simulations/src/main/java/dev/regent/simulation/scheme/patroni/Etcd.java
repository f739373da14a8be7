package dev.regent.simulation.scheme.patroni;

import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Nanos;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Models etcd, which holds the leader key and has a member on every node. A client is served if it
 * reaches a member that reaches a majority. Without a majority, nothing changes, and the key does
 * not expire.
 */
final class Etcd {
  private static final long LOOKS_AGAIN = Nanos.SECOND;

  private final SchemeCluster cluster;
  private final long ttl;
  private final List<Runnable> watchers = new ArrayList<>();
  private Optional<SchemeHost> holder;
  private Optional<SchemeHost> candidate = Optional.empty();
  private long expires;
  private int position;

  Etcd(SchemeCluster cluster, long ttl) {
    this.cluster = cluster;
    this.ttl = ttl;
    this.holder = Optional.of(cluster.primary());
  }

  /** Calls {@code what} whenever the leader key is released or expires. */
  void watch(Runnable what) {
    watchers.add(what);
  }

  /** Returns whether a client on this node is served. */
  boolean isAvailable(SchemeHost client) {
    return serves(client) || cluster.reachable(client).anyMatch(this::serves);
  }

  private boolean serves(SchemeHost member) {
    return member.runs() && 2 * (cluster.reachable(member).count() + 1) > cluster.hosts().size();
  }

  /** Returns the holder of the leader key. */
  Optional<SchemeHost> leader() {
    return holder;
  }

  boolean isHeldBy(SchemeHost host) {
    return holder.filter(it -> it == host).isPresent();
  }

  /** Returns the leader's log position at its last renewal. */
  int position() {
    return position;
  }

  /**
   * Returns the target of a switchover. While that node's server answers, no other node competes
   * for the key.
   */
  Optional<SchemeHost> candidate() {
    return candidate;
  }

  /** Takes the key if it is free, and returns whether that succeeded. */
  boolean acquire(SchemeHost host) {
    if (holder.isPresent() || !isAvailable(host)) {
      return false;
    }
    holder = Optional.of(host);
    candidate = Optional.empty();
    renew(host);
    return true;
  }

  void renew(SchemeHost host) {
    position = host.database().log().size();
    expires = cluster.now() + ttl;
    expireLater(ttl);
  }

  /** Releases the key, optionally for a specific successor. */
  void release(SchemeHost host, Optional<SchemeHost> next) {
    if (isHeldBy(host)) {
      candidate = next;
      position = host.database().log().size();
      gone();
    }
  }

  private void expireLater(long nanos) {
    cluster.after(nanos, this::expire);
  }

  private void expire() {
    if (holder.isEmpty() || cluster.now() < expires) {
      return;
    }
    if (cluster.hosts().stream().anyMatch(this::serves)) {
      cluster.decision(holder.get(), "its leader key in etcd expires");
      gone();
    } else {
      expireLater(LOOKS_AGAIN);
    }
  }

  private void gone() {
    holder = Optional.empty();
    watchers.forEach(Runnable::run);
  }
}
