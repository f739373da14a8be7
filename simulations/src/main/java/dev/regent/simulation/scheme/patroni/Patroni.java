package dev.regent.simulation.scheme.patroni;

import dev.regent.simulation.scheme.cluster.Database;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.base.SimTimer;
import java.util.List;
import java.util.Optional;

/**
 * Models Patroni on one node. Every {@code loop_wait}, it reads the leader key and does what {@code
 * _run_cycle} in Patroni's {@code ha.py} does. The node is the primary while it renews the key.
 * Only a running daemon enforces that, so a frozen one leaves its server writable.
 */
final class Patroni {
  /**
   * The time in a switchover from the old primary's stop to the release of the leader key, as
   * measured with Patroni 4.1.
   */
  private static final long HANDS_OVER = 2 * Nanos.SECOND;

  private final SchemeHost host;
  private final SchemeCluster cluster;
  private final Etcd etcd;
  private final PatroniSettings settings;
  private final Softdog watchdog;
  private final Database database;
  private List<Patroni> others = List.of();
  private Life life = new Life("patroni");
  private SimTimer loop;
  private boolean busy;
  private boolean paused;
  private long leaderUntil;

  Patroni(SchemeHost host, Etcd etcd, PatroniSettings settings) {
    this.host = host;
    this.cluster = host.cluster();
    this.etcd = etcd;
    this.settings = settings;
    this.database = host.database();
    this.watchdog = new Softdog(host, settings.watchdogTimeout());
    this.loop = new SimTimer(cluster.agenda(), life, this::cycle);
    if (settings.watches()) {
      etcd.watch(this::lookSoon);
    }
  }

  void others(List<Patroni> all) {
    others = all.stream().filter(other -> other != this).toList();
  }

  SchemeHost host() {
    return host;
  }

  Life life() {
    return life;
  }

  void pause(boolean is) {
    paused = is;
  }

  /** Starts a new daemon, whose first cycle runs after the given delay. */
  void start(long first) {
    life.end();
    life = host.process("patroni");
    busy = false;
    loop = new SimTimer(cluster.agenda(), life, this::cycle);
    loop.set(cluster.now() + first);
  }

  /** Starts in the settled state, in which the leader has just renewed its key. */
  void beginAtRest() {
    start(cluster.random().between(1, settings.loopWait()));
    if (etcd.isHeldBy(host)) {
      renew();
    }
  }

  /** Models {@code kill -9}, which leaves the server running. */
  void die() {
    life.end();
  }

  /** Models {@code systemctl stop patroni}: stops the server and releases the key if possible. */
  void stop() {
    cluster.action(host, "Patroni stops, and its server with it");
    database.stop();
    watchdog.disarm();
    life.end();
    if (etcd.isAvailable(host)) {
      etcd.release(host, Optional.empty());
    }
  }

  /** Returns whether {@code GET /primary} would answer 200. */
  boolean saysPrimary() {
    return isAlive() && database.isPrimary() && cluster.now() < leaderUntil;
  }

  private boolean isAlive() {
    return host.runs() && life.isRunning();
  }

  private void lookSoon() {
    loop.set(cluster.now() + cluster.random().between(10 * Nanos.MILLI, 300 * Nanos.MILLI));
  }

  private void cycle() {
    loop.set(cluster.now() + settings.loopWait());
    if (!etcd.isAvailable(host)) {
      withoutEtcd();
    } else if (etcd.isHeldBy(host)) {
      renew();
      lead();
    } else if (!busy && !paused) {
      leaderUntil = 0;
      watchdog.disarm();
      etcd.leader().ifPresentOrElse(this::follow, this::race);
    }
  }

  /** Demotes a primary that cannot renew its key, even if it is healthy. */
  private void withoutEtcd() {
    if (busy || paused || !database.isPrimary()) {
      return;
    }
    cluster
        .agenda()
        .after(
            settings.retryTimeout(),
            life,
            () -> {
              if (!etcd.isAvailable(host) && database.isPrimary()) {
                cluster.decision(host, "Patroni demotes, as etcd is not accessible");
                leaderUntil = 0;
                watchdog.disarm();
                database.stop();
                database.follow(host);
                database.start();
              }
            });
  }

  private void renew() {
    etcd.renew(host);
    leaderUntil = cluster.now() + settings.ttl();
    watchdog.feed();
  }

  private void lead() {
    switch (database.state()) {
      case RUNNING -> database.promote(() -> {});
      case STOPPED -> {
        if (!busy) {
          cluster.decision(host, "Patroni starts its server again");
          database.start();
        }
      }
      case EMPTY -> etcd.release(host, Optional.empty());
      case ORPHANED -> database.crash();
      case STARTING, HUNG -> {}
    }
  }

  /** Runs a cycle in which another node holds the key. */
  private void follow(SchemeHost leader) {
    boolean isOnItsLine = database.log().isPrefixOf(leader.database().log());
    switch (database.state()) {
      case RUNNING -> {
        if (!database.isInRecovery() || (!isOnItsLine && leader.database().isPrimary())) {
          cluster.decision(host, "Patroni demotes and follows " + leader);
          rejoin(leader);
        } else if (database.upstream() != leader) {
          database.follow(leader);
        }
      }
      case STOPPED, ORPHANED -> rejoin(leader);
      case EMPTY -> copy(leader);
      case STARTING, HUNG -> {}
    }
  }

  private void rejoin(SchemeHost leader) {
    database.stop();
    if (database.log().isPrefixOf(leader.database().log())) {
      database.follow(leader);
      database.start();
    } else if (leader.database().isPrimary()) {
      busy = true;
      cluster.action(host, "pg_rewind to " + leader);
      database.rewind(
          leader,
          () -> {
            busy = false;
            database.start();
          });
    }
  }

  private void copy(SchemeHost leader) {
    busy = true;
    database.copy(
        leader,
        _ -> {
          busy = false;
          database.start();
        });
  }

  /** Runs a cycle in which no node holds the key. */
  private void race() {
    if (database.state() == Database.State.STOPPED) {
      database.follow(host);
      database.start();
    }
    boolean isForAnother =
        etcd.candidate().filter(it -> it != host && it.database().answers()).isPresent();
    if (!database.answers() || isForAnother) {
      return;
    }
    int behind = etcd.position() - database.log().size();
    if (behind > settings.maximumLagRows()) {
      cluster.decision(host, "Patroni: my log is behind by more than maximum_lag_on_failover");
    } else if (isHealthiest() && etcd.acquire(host)) {
      cluster.decision(host, "Patroni has the leader key");
      renew();
      lead();
    }
  }

  /**
   * Returns whether no other node is a primary or has a longer log. Nodes that do not answer are
   * ignored.
   */
  private boolean isHealthiest() {
    return others.stream()
        .filter(other -> other.isAlive() && other.database.answers())
        .filter(other -> cluster.wires().daemonsConnect(host.id(), other.host.id()))
        .noneMatch(other ->
            other.database.isPrimary() || other.database.log().size() > database.log().size());
  }

  /** Models {@code patronictl switchover}: the leader stops cleanly and releases the key. */
  void switchover(SchemeHost to) {
    cluster.decision(host, "Patroni hands over to " + to);
    busy = true;
    watchdog.disarm();
    leaderUntil = 0;
    database.stop();
    cluster
        .agenda()
        .after(
            HANDS_OVER,
            life,
            () -> {
              busy = false;
              etcd.release(host, Optional.of(to));
            });
  }
}
