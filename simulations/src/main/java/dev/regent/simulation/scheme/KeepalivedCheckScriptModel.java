package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.Routers.Script;
import dev.regent.simulation.scheme.Routers.Scripts;
import dev.regent.simulation.scheme.cluster.Database;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.vrrp.Check;
import dev.regent.simulation.scheme.vrrp.Notify;

/**
 * Models keepalived with a script {@code check_pg.sh}, which runs every 2 s with weight -5. The
 * priorities are 100 and 95, with preemption.
 *
 * <p>If the script finds no process named postgres, it stops keepalived. Otherwise, it promotes a
 * node that has the address and is in recovery according to {@code pg_controldata}. It always exits
 * with 0, so the weight has no effect. With {@code check.reports = exit-status}, the script fails
 * instead of stopping keepalived.
 */
final class KeepalivedCheckScriptModel implements OnKeepalived {
  private static final Routers.Usual KEEPALIVED =
      new Routers.Usual(100, 95, true, new Script(-5, "2s", 2, 1));

  private final Common common;
  private final SchemeCluster cluster;
  private final Routers routers;
  private final Operator operator;
  private final boolean stopsKeepalived;

  KeepalivedCheckScriptModel(Common common, ModelSettings knobs) {
    this.common = common;
    this.cluster = common.cluster();
    this.stopsKeepalived =
        knobs.word("check.reports", "stop-keepalived", "exit-status").equals("stop-keepalived");
    this.routers =
        new Routers(
            common, knobs, KEEPALIVED, host -> new Scripts(() -> check(host), Notify.NOBODY));
    this.operator = new Operator(cluster, knobs, this::rejoin);
  }

  @Override
  public Routers routers() {
    return routers;
  }

  @Override
  public void begin() {
    routers.begin(_ -> true);
    operator.begin();
    common.bootServers();
  }

  private Check.Result check(SchemeHost host) {
    Database database = host.database();
    if (!database.hasProcesses()) {
      if (!stopsKeepalived) {
        return Check.Result.FAILURE;
      }
      cluster.decision(host, "check_pg.sh finds no process, so it stops keepalived");
      routers.of(host).stop();
      return Check.Result.SUCCESS;
    }
    if (host.hasVip() && !database.saysInProduction()) {
      database.promote(() -> {});
    } else if (host.hasVip() && !cluster.streaming().hasStandby(host)) {
      cluster.decision(host, "check_pg.sh: can't find standby");
    }
    return Check.Result.SUCCESS;
  }

  /** Deletes the data and then takes a base backup. It does not start keepalived again. */
  private void rejoin(SchemeHost host, SchemeHost primary) {
    cluster.action(host, "rm -rf data, then pg_basebackup from " + primary);
    host.database()
        .copy(
            primary,
            complete -> {
              cluster.action(host, complete ? "pg_basebackup completed" : "pg_basebackup failed");
              host.database().start();
            });
  }
}
