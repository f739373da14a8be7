package dev.regent.protocol.command;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.Zone;
import java.util.Optional;

/** Begins or ends the drain of one node, or of all nodes in a zone (Z6). */
@JsonSubTypes({
  @JsonSubTypes.Type(value = DrainCommand.Drain.class, name = "drain"),
  @JsonSubTypes.Type(value = DrainCommand.Undrain.class, name = "undrain")
})
public sealed interface DrainCommand extends Command.OfDrain {
  Optional<NodeId> node();

  Optional<Zone> zone();

  /** Moves all work away from the nodes, so that their machines can be stopped. */
  record Drain(Optional<NodeId> node, Optional<Zone> zone, String by) implements DrainCommand {}

  /** Ends the drain, so that the nodes are used again as far as their other tags allow. */
  record Undrain(Optional<NodeId> node, Optional<Zone> zone, String by) implements DrainCommand {}
}
