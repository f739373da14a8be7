package dev.regent.agent.holder;

import dev.regent.config.settings.DataNodes;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.timing.ElectionTimings;
import dev.regent.config.settings.timing.LeaseTimings;
import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.message.Instruction;
import java.time.Duration;
import java.util.Optional;

/**
 * The configuration of an agent.
 *
 * @param database the database's settings. Its nodes come from this node's configuration file until
 *     an Instruction names them (M8).
 * @param watchdogTtl the lease duration for which this node's kernel watchdog is set up, if it has
 *     one (H4)
 */
public record AgentSetup(
    NodeId self,
    DatabaseSettings database,
    LeaseTimings lease,
    ElectionTimings election,
    Optional<Duration> watchdogTtl) {

  /**
   * Returns this setup with the members (M8) and the timing profile (V8) that the Instruction
   * names.
   */
  AgentSetup by(Instruction instruction) {
    DatabaseSettings named =
        instruction
            .members()
            .map(members -> database.with(instruction.voters().nodes(), DataNodes.of(members)))
            .orElse(database);
    Profile own = new Profile(lease, election, database.timings());
    Profile next = instruction.profile().map(order -> own.overriddenBy(order.name())).orElse(own);
    return named.equals(database) && next.equals(own)
        ? this
        : new AgentSetup(
            self, named.with(next.roles()), next.lease(), next.election(), watchdogTtl);
  }
}
