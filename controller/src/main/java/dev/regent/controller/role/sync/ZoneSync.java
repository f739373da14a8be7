package dev.regent.controller.role.sync;

import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SyncSet;
import dev.regent.protocol.state.ZoneSpread;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tells {@link SyncDecision} which k keeps each commit in two zones, and how to reach that k
 * without breaking the two-zone promise on the way (Z2, Z3). Every step still obeys S1.
 *
 * @param confirms whether a standby streams from the serving primary and keeps up
 */
record ZoneSync(RoleView view, ZoneSpread spread, Predicate<NodeId> confirms) {

  /** Returns the rules for the zones, or nothing for a cluster without zones. */
  static Optional<ZoneSync> of(RoleView view, Predicate<NodeId> confirms) {
    var spread = new ZoneSpread(view.state(), view.serving().holder().node());
    return view.state().zones().isEmpty()
        ? Optional.empty()
        : Optional.of(new ZoneSync(view, spread, confirms));
  }

  /**
   * Returns the k that keeps each commit in two zones with these members, or 0 if k is not raised
   * for the zones. It is raised only if that many members confirm already: after the loss of a
   * zone, its standbys stay members for a while, and commits would wait for them. It is not raised
   * while the witness is a member, because a witness confirms only with k = 1 (N2).
   */
  int raised(List<NodeId> members) {
    return spread
        .confirmations(members)
        .filter(k -> members.stream().filter(confirms).count() >= k)
        .filter(_ -> members.stream().noneMatch(view.state()::keepsWal))
        .orElse(0);
  }

  /** Returns by how much k exceeds the number that the operator has asked for. */
  int surplus() {
    return Math.max(0, sync().confirmations() - view.wantedConfirmations());
  }

  /** Returns S with a lower k, if k is higher than the operator and the zones ask for. */
  Optional<SyncSet> lowered() {
    List<NodeId> members = sync().members();
    int wanted = Math.max(view.wantedConfirmations(), spread.confirmations(members).orElse(0));
    return Optional.of(wanted)
        .filter(k -> k < sync().confirmations())
        .map(k -> new SyncSet(members, k));
  }

  /**
   * Sorts lost members for removal, with those that may be in the primary's zone first. Removing
   * them does not break the promise that each commit is in two zones.
   */
  List<NodeId> nearFirst(List<NodeId> lost) {
    return lost.stream().sorted(Comparator.comparing(spread::isElsewhere)).toList();
  }

  /**
   * Returns which of the ready standbys ({@code willing}) join S now. While each commit is in two
   * zones, they join one at a time, and a standby that needs a higher k joins only together with
   * that raise. If the ledger added the standby before the raise, a commit could be in the
   * primary's zone alone.
   */
  List<NodeId> admitted(List<NodeId> willing, List<NodeId> alive) {
    int k = sync().confirmations();
    if (!spread.isKeptBy(sync()) || alive.size() < k || view.state().countedWitness().isPresent()) {
      return willing;
    }
    boolean isWhole = alive.size() == sync().members().size();
    return Stream.concat(
            willing.stream().filter(node -> spread.isKeptBy(new SyncSet(with(node), k))),
            willing.stream().filter(node -> isWhole && raised(with(node)) > 0))
        .limit(1)
        .toList();
  }

  private List<NodeId> with(NodeId node) {
    return Stream.concat(sync().members().stream(), Stream.of(node)).toList();
  }

  private SyncSet sync() {
    return view.state().sync();
  }
}
