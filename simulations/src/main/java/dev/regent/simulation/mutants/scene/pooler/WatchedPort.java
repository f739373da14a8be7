package dev.regent.simulation.mutants.scene.pooler;

import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.service.pooler.core.Contact;
import dev.regent.agent.service.pooler.core.PortOutage;
import dev.regent.controller.http.view.Quorum;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.simulation.script.Cluster;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The pooler's port for transaction pooling on one simulated node. It runs the real {@link
 * PortOutage}, which decides whether the port is open.
 */
final class WatchedPort {
  private static final Duration STEP = millis(50);

  private final Cluster cluster;
  private final NodeId node;
  private PortOutage outage = PortOutage.NONE;

  /**
   * Whether the pooler can connect to the primary's server even if this node gets no reports from
   * the primary's daemon.
   */
  boolean reachesSilentPrimary;

  WatchedPort(Cluster cluster, NodeId node) {
    this.cluster = cluster;
    this.node = node;
    var _ = watch(seconds(1));
  }

  /**
   * Runs the cluster for the given time, and returns every state that the port was in meanwhile,
   * such as serving, waiting or cut off.
   */
  Set<PoolerVerdict> watch(Duration time) {
    Set<PoolerVerdict> seen = EnumSet.noneOf(PoolerVerdict.class);
    for (long step = time.dividedBy(STEP); step > 0; step--) {
      cluster.runFor(STEP);
      cluster.node(node).voter().flatMap(host -> host.state()).ifPresent(this::observe);
      seen.add(verdict());
    }
    return seen;
  }

  PoolerVerdict verdict() {
    return outage.verdict(now());
  }

  private void observe(VoterState voter) {
    Predicate<NodeId> isHeard = other -> voter.observations().hasReported(other, seconds(1), now());
    boolean hasServer =
        reachesSilentPrimary
            || voter.observations().reports().keySet().stream()
                .anyMatch(other -> isHeard.test(other) && cluster.isServing(other));
    outage =
        outage.next(hasServer, Contact.of(voter, Quorum.of(voter, now()).held(), isHeard), now());
  }

  private MonotonicTime now() {
    return cluster.node(node).clock().now();
  }
}
