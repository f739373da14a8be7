package dev.regent.agent.actor;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.state.DatabaseState;
import java.util.List;
import java.util.Optional;

/**
 * What the voter on an agent's own node knows.
 *
 * @param formation the ID of the voter's ledger, once that has been formed (L6)
 * @param nodes all nodes that hold the ledger. The agent also reports to those that this node's
 *     configuration file does not name, because one of them may have become the leader (M8).
 */
public record LocalVoter(Optional<FormationId> formation, List<NodeId> nodes) {
  /** Extracts the values from a voter's state. They are empty if the voter is not running. */
  public static LocalVoter of(Optional<VoterState> voter) {
    return new LocalVoter(
        voter.flatMap(state -> state.replica().state()).map(DatabaseState::formation),
        voter.map(state -> state.setup().everybody()).orElse(List.of()));
  }
}
