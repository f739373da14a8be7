package dev.regent.agent.actor;

import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.state.DatabaseState;
import java.util.List;
import java.util.Optional;

/**
 * What the voter of an agent's own node knows.
 *
 * @param formation its formation once it has one (L6)
 * @param nodes all that have the ledger: also those that this node's file does not name, one of
 *     which may lead by now (M8)
 */
public record LocalVoter(Optional<FormationId> formation, List<NodeId> nodes) {
  /** One that does not run knows nothing. */
  public static LocalVoter of(Optional<VoterState> voter) {
    return new LocalVoter(
        voter.flatMap(state -> state.replica().state()).map(DatabaseState::formation),
        voter.map(state -> state.setup().everybody()).orElse(List.of()));
  }
}
