package dev.regent.agent.holder;

import dev.regent.config.settings.DataNodes;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Instruction;

/**
 * The configuration of an agent.
 *
 * @param database the database's settings. Its nodes come from this node's file until an
 *     Instruction names them (M8).
 */
public record AgentSetup(
    NodeId self, DatabaseSettings database, LeaseTimings lease, ElectionTimings election) {

  /** Returns this setup with the members that the Instruction names, if it names any. */
  AgentSetup by(Instruction instruction) {
    return instruction
        .members()
        .map(members -> database.with(instruction.voters().nodes(), DataNodes.of(members)))
        .map(now -> now.equals(database) ? this : new AgentSetup(self, now, lease, election))
        .orElse(this);
  }
}
