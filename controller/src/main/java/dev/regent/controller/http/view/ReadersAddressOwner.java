package dev.regent.controller.http.view;

import dev.regent.controller.http.view.StatusView.NodeView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses the node that holds the virtual IP addresses for read-only clients: the first standby, by
 * name, that serves such clients, or the primary if there is none. A node whose link is down comes
 * last.
 *
 * <p>Each node derives the choice from the reports that all nodes receive, so two nodes may
 * disagree for a moment. A node without a majority gives the addresses up, because its data would
 * become stale.
 */
public final class ReadersAddressOwner {
  private ReadersAddressOwner() {}

  /** Chooses by what {@code voter} has heard up to {@code now}. */
  public static Optional<NodeId> of(VoterState voter, MonotonicTime now) {
    return of(Quorum.of(voter, now), NodeViews.of(voter, now)).map(NodeId::new);
  }

  static Optional<String> of(Quorum quorum, List<NodeView> nodes) {
    List<NodeView> linked = nodes.stream().filter(ReadersAddressOwner::hasLink).toList();
    return quorum.held() ? best(linked).or(() -> best(nodes)) : Optional.empty();
  }

  private static Optional<String> best(List<NodeView> nodes) {
    return first(nodes, ReadersAddressOwner::isStandbyForReaders)
        .or(() -> first(nodes, node -> isServing(node) && node.writable()));
  }

  /** The addresses are on the VIP's network device, so its warning applies to them too. */
  private static boolean hasLink(NodeView node) {
    return node.warnings().stream().noneMatch(one -> one.code().equals(WarningCode.VIP.text()));
  }

  private static Optional<String> first(List<NodeView> nodes, Predicate<NodeView> fit) {
    return nodes.stream().filter(fit).map(NodeView::node).findFirst();
  }

  private static boolean isServing(NodeView node) {
    return node.reportFresh() && node.open();
  }

  private static boolean isStandbyForReaders(NodeView node) {
    return isServing(node)
        && node.is(NodeView.Role.STANDBY)
        && node.reports(PostgresStatus.STANDBY)
        && node.streaming()
        && node.delayMs().isEmpty()
        && !node.tags().contains("no-readers")
        && !node.tags().contains("drained")
        && !node.tags().contains("maintenance");
  }
}
