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
 * Tells {@link SyncDecision} how high k must be so that each commit is stored in two zones, and in
 * which steps to change S and k so that this stays true meanwhile (Z2, Z3). A zone is a group of
 * machines that can fail together. Every step still obeys S1.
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
   * Returns the k that keeps each commit in two zones with these members, or 0 if k must not be
   * raised to that number. It is raised only if that many members already confirm commits. The
   * standbys of a zone that has failed stay members for a while, and with a higher k commits would
   * wait for them. k is not raised while the witness is a member either, because a witness confirms
   * only with k = 1 (N2).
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
   * Returns which of the standbys that are ready to join S ({@code willing}) may join now. While
   * the current S and k keep each commit in two zones, standbys join one at a time. A standby that
   * may be in the primary's zone can make a higher k necessary, and then joins only in the same
   * change that raises k. If it joined before the raise, a commit could be confirmed within the
   * primary's zone alone.
   *
   * @param alive the members of S that are not lost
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
