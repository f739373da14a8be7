package dev.regent.simulation.world.node;

import dev.regent.controller.role.view.Membership;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.FormationId;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.message.Envelope;
import java.util.Map;
import java.util.Optional;

/** Runs a voter for the lifetime of one daemon. */
public interface VoterHost {
  /** Starts the voter, which recovers from its journal. */
  void begin();

  /** Delivers an envelope to the voter. */
  void receive(Envelope envelope);

  /** Gives an operator's command to the voter. */
  void ask(Command command);

  /** Passes on Akka Cluster's view of the members, which may be wrong. */
  void hint(Map<NodeId, Membership.State> view);

  /** Models a crash of the daemon. A pending write may or may not reach the disk. */
  void crash();

  /** Models a clean stop of the daemon, which completes a pending write. */
  default void finish() {}

  /** Returns the voter's state, once it has read its journal. */
  Optional<VoterState> state();

  /** Returns the formation that the voter knows, if any (L6). */
  default Optional<FormationId> formation() {
    return state().flatMap(known -> known.replica().state()).map(known -> known.formation());
  }
}
