package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.Routers.Script;
import dev.regent.simulation.scheme.Routers.Scripts;
import dev.regent.simulation.scheme.cluster.Database;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.vrrp.Check;
import dev.regent.simulation.scheme.vrrp.Notify;
import dev.regent.simulation.world.base.Nanos;

/**
 * Models keepalived and streaming replication with three scripts: {@code check_pg.sh} with weight
 * 30, {@code failover.sh} on becoming master, and {@code fault.sh} on a fault. A loop that pings
 * the gateway and a fencing device are optional.
 *
 * <p>On the primary, {@code check_pg.sh} writes the current time into the table {@code sr_delay},
 * which is replicated to the standby. {@code failover.sh} takes a recent time in that table as
 * proof of a healthy primary. It promotes only if the time is older than the setting {@code
 * sr-delay.window}, and it checks only once.
 */
final class KeepalivedNotifyModel implements OnKeepalived {
  private static final Routers.Usual KEEPALIVED =
      new Routers.Usual(100, 80, false, new Script(30, "5s", 3, 1));

  private final Common common;
  private final SchemeCluster cluster;
  private final Routers routers;
  private final Operator operator;
  private final Heartbeats heartbeats;
  private final Gateway gateway;
  private final Stonith stonith;

  KeepalivedNotifyModel(Common common, ModelSettings knobs) {
    this.common = common;
    this.cluster = common.cluster();
    this.heartbeats = new Heartbeats(cluster, knobs.time("sr-delay.window", "60s"));
    this.routers =
        new Routers(
            common, knobs, KEEPALIVED, host -> new Scripts(() -> check(host), scripts(host)));
    this.gateway = new Gateway(cluster, routers, knobs);
    this.stonith = new Stonith(cluster, knobs);
    this.operator = new Operator(cluster, knobs, KeepalivedNotifyModel::rejoin);
  }

  @Override
  public Routers routers() {
    return routers;
  }

  @Override
  public void begin() {
    routers.begin(_ -> true);
    gateway.begin();
    operator.begin();
    common.bootServers();
  }

  /** Models {@code check_pg.sh}, which succeeds if the server answers. */
  private Check.Result check(SchemeHost host) {
    Database database = host.database();
    return switch (database.state()) {
      case HUNG -> Check.Result.HANGS;
      case STOPPED, STARTING, ORPHANED, EMPTY -> Check.Result.FAILURE;
      case RUNNING -> {
        if (!database.admits()) {
          yield Check.Result.HANGS;
        }
        if (database.isPrimary()) {
          heartbeats.write(host);
        }
        yield Check.Result.SUCCESS;
      }
    };
  }

  private Notify scripts(SchemeHost host) {
    return new Notify() {
      @Override
      public void master() {
        failover(host);
      }

      @Override
      public void fault() {
        cluster.action(host, "fault.sh stops keepalived and kills PostgreSQL");
        routers.of(host).stop();
        host.database().crash();
      }
    };
  }

  /** Models {@code failover.sh}. */
  @Override
  public void failover(SchemeHost host) {
    if (!host.database().isStandby()) {
      return;
    }
    if (heartbeats.isFresh(host)) {
      cluster.decision(host, "failover.sh: the row in sr_delay is fresh, so no promotion");
      return;
    }
    stonith.thenOrSilent(host, () -> host.database().promote(() -> restart(host)));
  }

  /** Restarts the server, as the script does after a promotion. */
  private void restart(SchemeHost host) {
    cluster.action(host, "failover.sh restarts PostgreSQL");
    host.database().stop();
    cluster.after(Nanos.SECOND / 2, host.database()::start);
  }

  /** Reconfigures the server as a standby and starts it, without a rewind. */
  private static void rejoin(SchemeHost host, SchemeHost primary) {
    host.database().follow(primary);
    host.database().start();
  }
}
