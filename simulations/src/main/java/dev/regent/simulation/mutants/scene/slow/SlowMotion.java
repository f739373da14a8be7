package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.millis;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.ProtectionMode;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.script.Convergence;
import dev.regent.simulation.steps.WitnessSteps;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.SplitMix;
import dev.regent.simulation.world.node.Node;
import java.time.Duration;

/**
 * Injects one fault during one slow step, such as a base backup, while clients write. No
 * acknowledged row may be lost, except through a restore that an operator has accepted. After the
 * fault is repaired, the cluster must become writable and redundant by itself, although the step
 * stays slow.
 *
 * @param seed chooses the duration of the step and the moment of the fault
 */
public record SlowMotion(
    SlowStep step, BasicFault fault, ProtectionMode mode, boolean witnessKeepsWal, long seed)
    implements Directed {

  @Override
  public void play() {
    SplitMix random = new SplitMix(seed);
    Duration duration = seconds(random.between(40, 150));
    Cluster cluster = Cluster.settled(WorldSettings.usual(seed).withGuardsRenewing().in(mode));
    if (witnessKeepsWal) {
      cluster.ask(WitnessSteps.enable(W)).runFor(seconds(3)).settle();
    }
    require(cluster.primary().equals(A), "a is the primary at first");
    step.begin(cluster, duration);
    fault.strike(cluster.runFor(millis(random.between(2_000, 20_000))));
    cluster.runFor(seconds(random.between(15, 45)));
    cluster.heal().world().nodes().stream().filter(node -> !node.isPowered()).forEach(Node::start);
    cluster.until(
        "writable and redundant",
        duration.multipliedBy(3).plusSeconds(120),
        () -> Convergence.missing(cluster.world()).isEmpty());
    cluster.requireNothingLost();
    require(cluster.lost() == 0 || step == SlowStep.ARCHIVING, "only a restore removes rows");
  }
}
