package dev.regent.controller.actor.voter;

import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.transport.Router;

/**
 * The outputs of a {@link DatabaseActor}.
 *
 * @param router sends messages to the voters of other nodes, and to agents
 * @param view receives every new state of the voter
 * @param milestones records when this node reached each step of a failover or switchover
 */
public record DatabasePorts(Router router, VoterView view, Milestones milestones) {}
