package dev.regent.agent.holder;

import java.util.List;

/**
 * The result of one input. The caller switches to {@code next} and performs the effects in order.
 */
public record AgentStep(AgentState next, List<AgentEffect> effects) {}
