package dev.regent.simulation.scheme;

import dev.regent.simulation.scheme.Routers.Script;
import dev.regent.simulation.scheme.Routers.Scripts;
import dev.regent.simulation.scheme.cluster.Database;
import dev.regent.simulation.scheme.cluster.SchemeCluster;
import dev.regent.simulation.scheme.cluster.SchemeHost;
import dev.regent.simulation.scheme.vrrp.Check;
import dev.regent.simulation.scheme.vrrp.Notify;
import dev.regent.simulation.world.base.Nanos;
import java.util.List;

/**
 * Models keepalived with repmgr. Only repmgr promotes. keepalived, without preemption, keeps the
 * virtual IP address on the primary, which it recognizes by running {@code check_postgres.sh} every
 * 5 s. The check always fails on a standby, so the standby's VRRP instance is in the fault state
 * until the promotion. The server runs in a container, which joins as a standby if it sees a
 * primary at its start.
 */
final class KeepalivedRepmgrModel implements OnKeepalived {
  private static final Routers.Usual KEEPALIVED =
      new Routers.Usual(100, 50, false, new Script(0, "5s", 1, 1));
  private static final long DOCKER_LOOKS_EACH = Nanos.SECOND;

  private final Common common;
  private final SchemeCluster cluster;
  private final Routers routers;
  private final List<Repmgrd> repmgrds;
  private final long containerRestart;

  KeepalivedRepmgrModel(Common common, ModelSettings knobs) {
    this.common = common;
    this.cluster = common.cluster();
    this.containerRestart = knobs.time("container.restart", "3s");
    Repmgrd.Settings settings = Repmgrd.Settings.of(knobs);
    this.repmgrds = cluster.dataHosts().stream().map(host -> new Repmgrd(host, settings)).toList();
    this.routers =
        new Routers(
            common, knobs, KEEPALIVED, host -> new Scripts(() -> check(host), Notify.NOBODY));
  }

  @Override
  public Routers routers() {
    return routers;
  }

  @Override
  public void begin() {
    routers.begin(host -> host == cluster.primary());
    for (SchemeHost host : cluster.dataHosts()) {
      repmgrd(host).start();
      if (common.bootsDaemon()) {
        host.onBoot(repmgrd(host)::start);
      }
      if (common.bootsServer()) {
        host.onBoot(() -> startContainer(host));
        watchContainer(host);
      }
    }
  }

  private Repmgrd repmgrd(SchemeHost host) {
    int place = cluster.dataHosts().indexOf(host);
    if (place < 0) {
      throw new IllegalArgumentException("no daemon of this scheme on " + host);
    }
    return repmgrds.get(place);
  }

  /**
   * Models {@code check_postgres.sh}. Its pipeline has the exit status of awk, so it detects a
   * failed psql only by the empty output, which is neither t nor f.
   */
  private static Check.Result check(SchemeHost host) {
    Database database = host.database();
    return switch (database.state()) {
      case HUNG -> Check.Result.HANGS;
      case STOPPED, STARTING, ORPHANED, EMPTY -> Check.Result.FAILURE;
      case RUNNING ->
          !database.admits()
              ? Check.Result.HANGS
              : database.isInRecovery() ? Check.Result.FAILURE : Check.Result.SUCCESS;
    };
  }

  /** Restarts the container of a crashed server, as Docker does. */
  private void watchContainer(SchemeHost host) {
    Database database = host.database();
    boolean hasFailed =
        host.runs() && database.state() == Database.State.STOPPED && !database.isStoppedInOrder();
    if (hasFailed) {
      cluster
          .agenda()
          .after(containerRestart, host.process("container"), () -> startContainer(host));
    }
    cluster.after(
        hasFailed ? containerRestart + DOCKER_LOOKS_EACH : DOCKER_LOOKS_EACH,
        () -> watchContainer(host));
  }

  private void startContainer(SchemeHost host) {
    Database database = host.database();
    if (database.state() != Database.State.STOPPED) {
      return;
    }
    cluster.action(host, "the container starts");
    cluster
        .primariesSeen(host)
        .findFirst()
        .ifPresentOrElse(
            primary -> {
              if (database.log().isPrefixOf(primary.database().log())) {
                database.follow(primary);
                database.start();
              } else {
                database.rewind(primary, database::start);
              }
            },
            database::start);
  }

  @Override
  public void daemonEnds(SchemeHost host) {
    repmgrd(host).life().end();
    routers.end(host);
  }

  @Override
  public void daemonStarts(SchemeHost host) {
    repmgrd(host).start();
    routers.of(host).start();
  }

  @Override
  public void daemonFreezes(SchemeHost host) {
    repmgrd(host).life().freeze(cluster.now());
    routers.freeze(host);
  }

  @Override
  public void daemonWakes(SchemeHost host) {
    repmgrd(host).life().wake(cluster.now());
    routers.wake(host);
  }

  @Override
  public void serverStartedByHand(SchemeHost host) {
    startContainer(host);
  }

  @Override
  public boolean pause(boolean paused) {
    repmgrds.forEach(each -> each.pause(paused));
    return true;
  }
}
