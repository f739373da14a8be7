package dev.regent.simulation.mutants.scene.address;

import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.simulation.mutants.Directed;
import java.util.Optional;

/**
 * E1: the daemon of the node that holds the pooler's address is down, while its PgBouncer keeps
 * serving.
 */
public final class DaemonAway implements Directed {
  @Override
  public void play() {
    restart();
    failoverMeanwhile();
    awayForGood();
    standbyWakesUp();
  }

  private static void restart() {
    ModelNetwork network = ModelNetwork.settled();
    network.a.daemonRuns = false;
    network.run(1).a.restartDaemon(network.now);
    network.a.reportsAddress = false;
    network.run(1).a.reportsAddress = true;
    network.a.verdict = PoolerVerdict.STARTING;
    network.run(3).a.verdict = PoolerVerdict.SERVING;
    network.run(2).a.daemonRuns = false;
    network.run(33).a.restartDaemon(network.now);
    network.run(5).requireHolder(network.a, "a restarted daemon keeps the address");
    network.requireMoves(0, "clients notice no restart");
  }

  private static void failoverMeanwhile() {
    ModelNetwork network = ModelNetwork.settled();
    network.a.daemonRuns = false;
    network.run(4).primary = Optional.of(network.b.id);
    network.run(0.2).requireMoves(1, "clients leave a pooler that cannot follow the primary");
    network.a.daemonRuns = true;
    network.run(2).requireHolder(network.b, "the daemon gives way when it wakes up");
    network.requireMoves(1, "a daemon that wakes up attracts no clients");
  }

  private static void awayForGood() {
    ModelNetwork network = ModelNetwork.settled();
    network.a.daemonRuns = false;
    network.run(41).requireHolder(network.b, "the address moves when its lifetime ends");
  }

  private static void standbyWakesUp() {
    ModelNetwork network = ModelNetwork.settled();
    network.c.daemonRuns = false;
    network.primary = Optional.of(network.c.id);
    network.b.canHold = false;
    network.run(10).c.daemonRuns = true;
    network.run(5).requireMoves(0, "old reports are no reason to take the address");
  }
}
