package dev.regent.simulation.mutants.scene;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Envelope;
import dev.regent.protocol.message.Message;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.Nanos;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Helpers for the scenes, which are scripted simulations that detect deliberate bugs. They create
 * the usual clusters, and advance a simulation one event at a time. A cluster is <em>settled</em>
 * when it has one primary that every standby follows.
 */
public final class SceneKit {
  public static final NodeId A = new NodeId("a");
  public static final NodeId B = new NodeId("b");
  public static final NodeId C = new NodeId("c");
  public static final NodeId W = new NodeId("w");

  private SceneKit() {}

  /**
   * Returns a settled cluster of two data nodes and a witness, where a is the primary and w is the
   * leader.
   */
  public static Cluster usual(long seed) {
    return settled(WorldSettings.usual(seed));
  }

  /**
   * Returns the usual cluster with keepers, so that the primary's lease is renewed by its guard as
   * well as by its daemon.
   */
  public static Cluster renewing(long seed) {
    return settled(WorldSettings.usual(seed).withGuardsRenewing());
  }

  private static Cluster settled(WorldSettings settings) {
    Cluster cluster = Cluster.settled(settings);
    cluster.until("w leads", seconds(60), () -> cluster.leader().equals(W));
    require(cluster.primary().equals(A), "a is the primary at first");
    return cluster;
  }

  /** Returns a settled cluster of three data nodes, where a is the primary. */
  public static Cluster three(long seed) {
    Cluster cluster = Cluster.settled(WorldSettings.usual(seed).threeDataNodes());
    require(cluster.primary().equals(A), "a is the primary at first");
    return cluster;
  }

  public static Duration seconds(long count) {
    return Duration.ofSeconds(count);
  }

  public static Duration millis(long count) {
    return Duration.ofMillis(count);
  }

  /**
   * Runs one event at a time, and stops as soon as the condition holds. It fails if that takes
   * longer than {@code bound}.
   */
  public static Cluster step(Cluster cluster, Duration bound, BooleanSupplier isSo) {
    World world = cluster.world();
    long end = world.now() + Nanos.of(bound);
    while (!isSo.getAsBoolean()) {
      require(world.step(end), "within " + bound);
    }
    return cluster;
  }

  public static void require(boolean isSo, String what) {
    if (!isSo) {
      throw new AssertionError("not so: " + what);
    }
  }

  /**
   * Delivers a message to a node directly. This models a message that arrives late, or from a
   * process that has since ended.
   */
  public static void arrives(Cluster cluster, NodeId from, NodeId to, Message message) {
    cluster
        .node(to)
        .receive(
            new Envelope(
                cluster
                    .world()
                    .node(to)
                    .voter()
                    .orElseThrow()
                    .state()
                    .orElseThrow()
                    .setup()
                    .database()
                    .name(),
                cluster.node(to).disk().recovered().state().map(state -> state.formation()),
                from,
                to,
                message));
  }

  public static boolean is(Envelope envelope, Class<? extends Message> kind, NodeId from) {
    return kind.isInstance(envelope.message()) && envelope.from().equals(from);
  }
}
