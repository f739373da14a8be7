package dev.regent.controller.actor.voter;

import dev.regent.controller.actor.metrics.Milestones;
import dev.regent.controller.actor.transport.Router;

/**
 * The outputs of a {@link DatabaseActor}.
 *
 * @param router sends to the voters of other nodes, and to agents
 * @param view receives every new state
 * @param milestones records this node's steps in a change of the primary
 */
public record DatabasePorts(Router router, VoterView view, Milestones milestones) {}
