package dev.regent.controller.http.view;

import dev.regent.controller.http.view.StatusView.NodeView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The node that has the addresses for readers: the first standby that serves them, or the primary
 * where none does.
 *
 * <p>Every node finds it by itself in the reports that all of them hear, so two may differ for a
 * moment. Whoever is in no majority has it no more: what it reads there would grow old.
 */
public final class ReadersAddressOwner {
  private ReadersAddressOwner() {}

  /** By what {@code voter} was told until {@code now}. */
  public static Optional<NodeId> of(VoterState voter, MonotonicTime now) {
    return of(Quorum.of(voter, now), NodeViews.of(voter, now)).map(NodeId::new);
  }

  static Optional<String> of(Quorum quorum, List<NodeView> nodes) {
    return quorum.held()
        ? first(nodes, ReadersAddressOwner::isStandbyForReaders)
            .or(() -> first(nodes, node -> isServing(node) && node.writable()))
        : Optional.empty();
  }

  private static Optional<String> first(List<NodeView> nodes, Predicate<NodeView> fit) {
    return nodes.stream().filter(fit).map(NodeView::node).findFirst();
  }

  private static boolean isServing(NodeView node) {
    return node.reportFresh() && node.open();
  }

  private static boolean isStandbyForReaders(NodeView node) {
    return isServing(node)
        && node.role().equals("standby")
        && node.postgres().equals("standby")
        && node.streaming()
        && node.delayMs().isEmpty()
        && !node.tags().contains("no-readers")
        && !node.tags().contains("maintenance");
  }
}
