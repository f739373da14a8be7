package dev.regent.simulation.steps;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.witness.WitnessPlan;
import dev.regent.protocol.witness.WitnessWal;
import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.World;
import dev.regent.simulation.world.base.SplitMix;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The commands and faults of a witness that keeps WAL. */
public final class WitnessSteps {
  private static final String BY = "the scenario";

  private WitnessSteps() {}

  public static Command enable(NodeId witness) {
    return new Command.SetWitnessWal(
        Optional.of(new WitnessPlan(witness, WitnessPlan.DEFAULT_PORT, 512L << 20)), BY);
  }

  public static Command disable() {
    return new Command.SetWitnessWal(Optional.empty(), BY);
  }

  /**
   * Tells the witness to keep WAL if it does not do so yet. Otherwise, this occasionally deletes
   * the witness's store or turns the feature off.
   */
  public static void strike(World world, SplitMix random, BiConsumer<StepVerb, String[]> act) {
    for (NodeId witness : world.settings().witnesses()) {
      if (world
          .database()
          .flatMap(DatabaseState::witnessWal)
          .filter(WitnessWal::enabled)
          .isEmpty()) {
        act.accept(StepVerb.KEEP_WAL, new String[] {witness.name()});
      } else if (random.percent(2)) {
        act.accept(StepVerb.LOSE_WAL_STORE, new String[] {witness.name()});
      } else if (random.percent(2)) {
        act.accept(StepVerb.STOP_KEEPING_WAL, new String[0]);
      }
    }
  }
}
