package dev.regent.simulation.drill.fault;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.ClusterStatus;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.DrillFailed;

/** Kills the primary's postmaster together with the leader's daemon, which is then restarted. */
record LeaderKilled() implements Fault {
  @Override
  public String name() {
    return "leader-killed";
  }

  @Override
  public Effect effect() {
    return Effect.MOVES;
  }

  @Override
  public Ready prepare(Scene scene) {
    NodeId leader =
        scene
            .cluster()
            .status()
            .flatMap(ClusterStatus::leader)
            .orElseThrow(() -> new DrillFailed("nobody leads"));
    return () -> {
      Signals.killPostmaster(scene.primary());
      scene.cluster().control(leader).daemon().ifPresent(Signals::kill);
    };
  }
}
