package dev.regent.protocol.state;

import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.Zone;
import java.util.List;
import java.util.Optional;

/**
 * Calculates how many synchronous standbys must confirm a commit so that it is stored in two zones
 * (Z2). A node without a zone may be in any zone, so it never counts as being in another zone than
 * the primary.
 */
public record ZoneSpread(DatabaseState state, NodeId primary) {

  /**
   * Returns the lowest number of confirmations from these standbys that puts each commit into two
   * zones, or nothing if no number does.
   */
  public Optional<Integer> confirmations(List<NodeId> members) {
    List<Zone> possible = state.zone(primary).map(List::of).orElseGet(state::zones);
    return possible.stream()
        .map(zone -> 1 + (int) members.stream().filter(node -> mayBeIn(node, zone)).count())
        .max(Integer::compare)
        .filter(needed -> needed <= members.size());
  }

  /** Returns whether the given synchronous set guarantees that each commit is in two zones. */
  public boolean isKeptBy(SyncSet sync) {
    return confirmations(sync.members()).filter(k -> k <= sync.confirmations()).isPresent();
  }

  /** Returns whether the node is known to be in another zone than the primary. */
  public boolean isElsewhere(NodeId node) {
    return state.zone(primary).filter(zone -> !mayBeIn(node, zone)).isPresent();
  }

  private boolean mayBeIn(NodeId node, Zone zone) {
    return state.zone(node).map(zone::equals).orElse(true);
  }
}
