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

/** What the scenes share: the usual cells, and steps as small as one event. */
public final class SceneKit {
  public static final NodeId A = new NodeId("a");
  public static final NodeId B = new NodeId("b");
  public static final NodeId C = new NodeId("c");
  public static final NodeId W = new NodeId("w");

  private SceneKit() {}

  /** Two data nodes and a witness, at rest: a is the primary, w leads. */
  public static Cluster usual(long seed) {
    return settled(WorldSettings.usual(seed));
  }

  /** The same with keepers, so that the guard of a renews the lease too. */
  public static Cluster renewing(long seed) {
    return settled(WorldSettings.usual(seed).withGuardsRenewing());
  }

  private static Cluster settled(WorldSettings settings) {
    Cluster cluster = Cluster.settled(settings);
    cluster.until("w leads", seconds(60), () -> cluster.leader().equals(W));
    require(cluster.primary().equals(A), "a is the primary at first");
    return cluster;
  }

  /** Three data nodes, at rest: a is the primary. */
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

  /** Event by event, to stop at the very moment. */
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

  /** A message arrives that a network may well bring: late, or of a life that has ended. */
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
