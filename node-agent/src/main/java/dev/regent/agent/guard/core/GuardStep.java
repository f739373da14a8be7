package dev.regent.agent.guard.core;

import java.util.ArrayList;
import java.util.List;

/** The result of one input: the guard's next state, and the effects to perform in order. */
public record GuardStep(GuardState next, List<GuardEffect> effects) {
  public GuardStep {
    effects = List.copyOf(effects);
  }

  static GuardStep to(GuardState next, GuardEffect... effects) {
    return new GuardStep(next, List.of(effects));
  }

  /** Combines this step with a later one that started from this step's state. */
  GuardStep then(GuardStep later) {
    if (effects.isEmpty()) {
      return later;
    }
    List<GuardEffect> both = new ArrayList<>(effects);
    both.addAll(later.effects);
    return new GuardStep(later.next, both);
  }
}
