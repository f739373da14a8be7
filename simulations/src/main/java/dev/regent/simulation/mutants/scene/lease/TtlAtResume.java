package dev.regent.simulation.mutants.scene.lease;

import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.Phase;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.mutants.scene.SceneKit;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.WorldSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * V3: the configuration files get a shorter TTL during a pause. That TTL takes effect when the
 * pause ends, but only once no lease grant with the longer TTL can still be valid. Otherwise, a
 * voter that restarts would wait only for the shorter TTL, and could grant a new token while its
 * forgotten grant is still valid.
 */
public final class TtlAtResume implements Directed {
  private static final Profile LONGER =
      new Profile(
          new LeaseTimings(
              SceneKit.seconds(8),
              Profile.DEFAULT.lease().renewInterval(),
              Profile.DEFAULT.lease().suspectTime(),
              Profile.DEFAULT.lease().clockRateBound(),
              Profile.DEFAULT.lease().fenceBudget(),
              Profile.DEFAULT.lease().guardBudget(),
              Duration.ZERO),
          Profile.DEFAULT.election(),
          Profile.DEFAULT.roles());

  @Override
  public void play() {
    Cluster cluster = Cluster.settled(WorldSettings.usual(44).with(LONGER));
    NodeId primary = cluster.primary();
    NodeId standby = cluster.standby();
    cluster.ask(new Command.Pause("test"));
    cluster.until("paused", SceneKit.seconds(1), () -> isPaused(cluster));
    OtherTtl.restart(cluster, SceneKit.W, Profile.DEFAULT);
    cluster.until("asked to resume", SceneKit.seconds(20), () -> isResumed(cluster));
    OtherTtl.restart(cluster, standby, Profile.DEFAULT);
    cluster.runFor(SceneKit.seconds(8)).settle();
    SceneKit.require(
        cluster.state().ttl().equals(Optional.of(Profile.DEFAULT.lease().ttl())), "it is in force");

    for (NodeId node : List.of(primary, standby)) {
      OtherTtl.restart(cluster, node, Profile.DEFAULT);
    }
    cluster.runFor(SceneKit.seconds(6)).settle();
    cluster.isolate(primary).expectPrimary(standby, SceneKit.seconds(7));
    cluster.heal().settle();
  }

  /** Repeats the command to resume, as an operator would, and returns whether the pause is over. */
  private static boolean isResumed(Cluster cluster) {
    if (isPaused(cluster)) {
      cluster.world().leader().ifPresent(leader -> leader.ask(new Command.Resume("test")));
    }
    return !isPaused(cluster);
  }

  private static boolean isPaused(Cluster cluster) {
    return cluster.state().phase() instanceof Phase.Paused;
  }
}
