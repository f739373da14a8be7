package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.Routers.Script;
import dev.regent.simulation.scheme.Routers.Scripts;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.vrrp.Check;
import dev.regent.simulation.scheme.vrrp.Notify;
import dev.regent.simulation.world.base.Life;
import dev.regent.simulation.world.base.Nanos;

/**
 * Models openGauss with keepalived, with priorities 100 and 60 and no preemption. The {@code
 * virtual_server} checks every 6 s. On a failure it runs {@code failoverdb.sh}, which kills the
 * local keepalived and promotes the standby. The primary's node checks its own port. The standby's
 * node queries the primary over ssh ({@code misc}) or checks its own port ({@code tcp}).
 */
final class KeepalivedOpenGaussModel implements OnKeepalived {
  private static final Routers.Usual KEEPALIVED = new Routers.Usual(100, 60, false, Script.NONE);

  private final Common common;
  private final SchemeCluster cluster;
  private final Routers routers;
  private final Operator operator;
  private final long delayLoop;
  private final long retryDelay;
  private final long miscTimeout;
  private final boolean standbyAsksPrimary;
  private final boolean miscDynamic;

  KeepalivedOpenGaussModel(Common common, ModelSettings knobs) {
    this.common = common;
    this.cluster = common.cluster();
    this.delayLoop = knobs.time("check.delay-loop", "6s");
    this.retryDelay = knobs.time("check.delay-before-retry", "3s");
    this.miscTimeout = knobs.time("check.misc-timeout", "10s");
    this.standbyAsksPrimary = knobs.word("check.standby", "misc", "tcp").equals("misc");
    this.miscDynamic = knobs.flag("check.misc-dynamic", true);
    this.routers = new Routers(common, knobs, KEEPALIVED, this::scripts);
    this.operator = new Operator(cluster, knobs, KeepalivedOpenGaussModel::rebuild);
  }

  private Scripts scripts(SchemeHost host) {
    Notify checker =
        new Notify() {
          @Override
          public void started() {
            Life life = routers.of(host).life();
            cluster
                .agenda()
                .after(cluster.random().between(1, delayLoop), life, () -> check(host, life));
          }
        };
    return new Scripts(() -> Check.Result.SUCCESS, checker);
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

  /**
   * Runs one check and schedules the next. A failed check ends this node's keepalived, so that no
   * further check runs.
   */
  private void check(SchemeHost host, Life life) {
    if (host != cluster.primary() && standbyAsksPrimary) {
      askPrimary(host, life);
    } else if (connects(host)) {
      cluster.agenda().after(delayLoop, life, () -> check(host, life));
    } else {
      cluster.agenda().after(retryDelay, life, () -> retry(host, life));
    }
  }

  /** Models {@code TCP_CHECK}. The kernel accepts a connection even for a hung server. */
  private static boolean connects(SchemeHost host) {
    return switch (host.database().state()) {
      case RUNNING, HUNG -> true;
      case STOPPED, STARTING, ORPHANED, EMPTY -> false;
    };
  }

  private void retry(SchemeHost host, Life life) {
    if (connects(host)) {
      cluster.agenda().after(delayLoop, life, () -> check(host, life));
    } else {
      cluster.decision(host, "the check of its own port failed after 1 retry");
      failover(host, host == cluster.primary() ? cluster.standbys().getFirst() : host);
    }
  }

  /** Models {@code MISC_CHECK} with {@code check.sh}, which queries the primary over ssh. */
  private void askPrimary(SchemeHost host, Life life) {
    SchemeHost asked = cluster.primary();
    boolean hangs =
        !asked.runs()
            || !cluster.wires().daemonsConnect(host.id(), asked.id())
            || (connects(asked) && !asked.database().admits());
    // gsql exits with 2 if it cannot connect. With misc_dynamic, keepalived takes an exit status
    // from 2 to 255 as a new weight, and not as a failure.
    boolean fails = !asked.database().admits() && !miscDynamic;
    if (hangs) {
      cluster.agenda().after(miscTimeout, life, () -> primaryIsLost(host));
    } else if (fails) {
      primaryIsLost(host);
    } else {
      cluster.agenda().after(delayLoop, life, () -> check(host, life));
    }
  }

  private void primaryIsLost(SchemeHost host) {
    cluster.decision(host, "check.sh failed on " + cluster.primary());
    failover(host, host);
  }

  /** Models {@code failoverdb.sh}: {@code pkill keepalived}, then {@code gs_ctl failover}. */
  private void failover(SchemeHost script, SchemeHost promoted) {
    cluster.action(script, "failoverdb.sh");
    routers.of(script).stop();
    boolean isReached =
        promoted.runs() && cluster.wires().daemonsConnect(script.id(), promoted.id());
    if (isReached) {
      cluster.after(Nanos.SECOND, () -> promoted.database().promote(() -> {}));
    }
  }

  /** Models an operator's {@code gs_ctl build}. It does not start keepalived again. */
  private static void rebuild(SchemeHost host, SchemeHost primary) {
    host.database().rewind(primary, host.database()::start);
  }
}
