package dev.regent.simulation.drill.fault;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.drill.Fault;
import dev.regent.simulation.harness.control.Scene;
import dev.regent.simulation.harness.control.Signals;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.LogWatch;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Kills the primary's postmaster, and then a whole node as soon as the failover reaches a given
 * step. That node restarts a little later. The steps are recognized in the daemons' logs.
 *
 * @param step the step at which the node is killed
 * @param part the node's role before the failover
 */
record KilledAtStep(Step step, Part part) implements Fault {
  static final String NAME = "killed-at-step";

  private static final Duration STEP_LIMIT = Duration.ofSeconds(30);

  /**
   * How long the killed node stays down. This is shorter than the default lease, so the node is
   * started again before a lease that it held has expired.
   */
  private static final Duration DOWN = Duration.ofSeconds(2);

  /** A step of a failover, of the old primary's return and of the way back to redundancy. */
  enum Step {
    REVOKED("committed revision=\\S+ event=primary-revoked\\b"),
    CUT("start job=cut\\b"),
    GRANTED("committed revision=\\S+ event=primary-granted\\b"),
    LEASED("lease held token="),
    PROMOTING("start job=promote\\b"),
    PROMOTED("committed revision=\\S+ event=promoted\\b"),
    OPENING("start job=open\\b"),
    CHECKPOINT("start job=checkpoint\\b"),
    FOLLOWING("start job=follow\\b"),
    SYNC_PLANNED("committed revision=\\S+ event=sync-planned\\b"),
    SYNC_SET("committed revision=\\S+ event=sync-set-changed\\b");

    private final String pattern;

    Step(String pattern) {
      this.pattern = pattern;
    }
  }

  /** Returns a variant for each node at each step. */
  static List<Fault> all() {
    return Stream.of(Step.values())
        .flatMap(step -> Stream.of(Part.values()).<Fault>map(part -> new KilledAtStep(step, part)))
        .toList();
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String variant() {
    return "%s, %s".formatted(step.name().toLowerCase(Locale.ROOT), part.letter());
  }

  @Override
  public Effect effect() {
    return Effect.DOWN;
  }

  @Override
  public Ready prepare(Scene scene) {
    NodeId victim = part.in(scene);
    LogWatch logs = LogWatch.of(scene.cluster().logs(), step.pattern);
    return new Ready() {
      @Override
      public void inject() {
        logs.begin();
        Signals.killPostmaster(scene.primary());
        logs.await(STEP_LIMIT);
        Signals.killNode(scene.cluster(), victim);
        Await.pass(DOWN);
      }

      @Override
      public void heal() {
        scene.cluster().control(victim).release();
      }
    };
  }
}
