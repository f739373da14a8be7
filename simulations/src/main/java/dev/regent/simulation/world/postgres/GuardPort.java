package dev.regent.simulation.world.postgres;

import dev.regent.agent.guard.core.Answer;
import dev.regent.agent.guard.core.GuardCommand;
import java.util.function.Consumer;

/**
 * The connection through which the jobs of {@link EngineModel} send commands to their node's guard.
 */
public interface GuardPort {
  void ask(GuardCommand command, Consumer<Answer> then);
}
