package dev.regent.protocol.event;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import dev.regent.protocol.NodeId;
import java.util.List;

/** Begins or ends the drain of some nodes (Z6). */
@JsonSubTypes({
  @JsonSubTypes.Type(value = DrainEvent.Drained.class, name = "nodes-drained"),
  @JsonSubTypes.Type(value = DrainEvent.Undrained.class, name = "nodes-undrained")
})
public sealed interface DrainEvent extends LedgerEvent.OfDrain {
  List<NodeId> nodes();

  /** An operator told the cluster to move all work away from these nodes. */
  record Drained(List<NodeId> nodes, Effects effects, String by) implements DrainEvent {}

  /** An operator ended the drain of these nodes. */
  record Undrained(List<NodeId> nodes, String by) implements DrainEvent {}

  /**
   * The effects that the leader expected from this drain together with all drains still in force.
   *
   * @param movesPrimary whether the primary is among the drained nodes
   * @param keepsStandby whether a running standby remains that could take over
   * @param keepsMajority whether the voters that are not drained and that answer still form a
   *     majority
   */
  record Effects(boolean movesPrimary, boolean keepsStandby, boolean keepsMajority) {}
}
