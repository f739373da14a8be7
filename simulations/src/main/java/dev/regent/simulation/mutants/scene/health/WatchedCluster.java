package dev.regent.simulation.mutants.scene.health;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.agent.service.health.core.Autonomy;
import dev.regent.agent.service.health.core.ProtectiveSwitchover;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.node.Node;
import java.util.List;

/**
 * A simulated cluster whose data nodes run the real rules that react to a full volume, and to a
 * server that accepts no new connections.
 */
final class WatchedCluster {
  final Cluster cluster = SceneKit.usual(60);
  final ModelVolume a = new ModelVolume();
  final ModelVolume b = new ModelVolume();

  /**
   * Runs the cluster for {@code time} seconds. Calls {@code work} in each second in which node a
   * accepts writes.
   */
  void write(int time, Runnable work) {
    for (int second = 0; second < time; second++) {
      if (cluster.isServing(A) && (!a.isStopped() || a.stubbornWriter)) {
        work.run();
      }
      step(A, a, new ProtectiveSwitchover.Standby(B, List.of(b.space()), b.acceptsSessions));
      step(B, b, new ProtectiveSwitchover.Standby(A, List.of(a.space()), a.acceptsSessions));
      cluster.runFor(seconds(1));
    }
  }

  void rest(int time) {
    write(time, () -> {});
  }

  long switchovers() {
    return cluster.count(LedgerEvent.SwitchoverStarted.class);
  }

  private void step(NodeId self, ModelVolume volume, ProtectiveSwitchover.Standby other) {
    Node node = cluster.node(self);
    MonotonicTime now = node.clock().now();
    Autonomy autonomy =
        cluster.state().phase() instanceof Phase.Paused ? Autonomy.SUSPENDED : Autonomy.ON;
    var fault = volume.step(autonomy, now);
    if (fault.isPresent() || !volume.acceptsSessions) {
      var cause = volume.acceptsSessions ? fault.get() : ProtectiveSwitchover.Cause.SESSIONS;
      var found =
          new ProtectiveSwitchover.Situation(
              self, cause, autonomy, cluster.state(), List.of(other));
      for (Command request : volume.switchover.requests(found, now)) {
        node.ask(request);
        volume.switchover = ProtectiveSwitchover.accepted(request, now);
      }
    }
    require(volume.free() > 0, "PostgreSQL on %s has room for WAL".formatted(self));
  }
}
