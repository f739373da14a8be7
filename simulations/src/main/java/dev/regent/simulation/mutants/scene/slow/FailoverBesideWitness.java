package dev.regent.simulation.mutants.scene.slow;

import static dev.regent.simulation.mutants.scene.SceneKit.A;
import static dev.regent.simulation.mutants.scene.SceneKit.B;
import static dev.regent.simulation.mutants.scene.SceneKit.W;
import static dev.regent.simulation.mutants.scene.SceneKit.require;
import static dev.regent.simulation.mutants.scene.SceneKit.seconds;

import dev.regent.protocol.command.Command;
import dev.regent.simulation.mutants.Directed;
import dev.regent.simulation.script.Cluster;
import dev.regent.simulation.steps.WitnessSteps;
import dev.regent.simulation.world.WorldSettings;
import dev.regent.simulation.world.base.Nanos;
import dev.regent.simulation.world.postgres.LongStep;
import java.util.List;
import java.util.Optional;

/**
 * S2, S3, N4: the witness confirms commits because the link between the data nodes is down, and an
 * operator orders a failover, with and without accepting a loss. The standby needs a minute to
 * fetch the witness's WAL.
 */
public final class FailoverBesideWitness implements Directed {
  @Override
  public void play() {
    for (boolean acceptsLoss : List.of(false, true)) {
      Cluster cluster = Cluster.settled(WorldSettings.usual(1).withGuardsRenewing());
      cluster.ask(WitnessSteps.enable(W)).runFor(seconds(3)).settle();
      cluster.world().server(B).strain().steps().set(LongStep.FETCH, Nanos.of(seconds(60)));
      cluster.cutBoth(A, B).runFor(seconds(15)).expectService(seconds(1));
      require(cluster.state().sync().members().equals(List.of(W)), "only w is in S");

      cluster.ask(new Command.Failover(Optional.empty(), acceptsLoss, "the operator"));
      cluster.expectPrimary(B, seconds(80)).heal().settle();
      require(cluster.lost() == 0, "b has every acknowledged row");
    }
  }
}
