package dev.regent.simulation.steps;

import dev.regent.simulation.scenario.StepVerb;
import dev.regent.simulation.world.base.SplitMix;
import java.util.function.BiConsumer;

/**
 * One direction of the link between two nodes, to which a random run adds loss, duplication or
 * delay for a while.
 */
public record DegradedLink(
    String from, String to, SplitMix random, BiConsumer<StepVerb, String[]> act) {
  public DegradedLink percent(StepVerb verb, int most) {
    act.accept(verb, new String[] {String.valueOf(random.between(0, most)), from, to});
    return this;
  }

  public void slow() {
    act.accept(StepVerb.DELAY, new String[] {random.between(10, 800) + "ms", from, to});
  }

  public void restore() {
    act.accept(StepVerb.MEND, new String[] {from, to});
  }
}
