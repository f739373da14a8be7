package dev.regent.controller.http.view;

import dev.regent.controller.http.view.text.Words;
import dev.regent.controller.role.Survivors;
import dev.regent.controller.role.choice.RequiredWal;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.voter.VoterState;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.journal.Entry;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.text.ByteFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects a failover that only an operator can finish, because the remaining standbys may lack
 * acknowledged writes.
 */
final class PossibleDataLoss {
  private PossibleDataLoss() {}

  /**
   * Returns the running standbys that a waiting failover cannot promote, because they may lack
   * acknowledged writes. Any voter can find them, because agents report to all voters. The list is
   * empty if this voter is not part of a majority.
   */
  static List<NodeId> survivors(VoterState voter, MonotonicTime now) {
    return voter
        .replica()
        .accepted()
        .filter(entry -> Quorum.of(voter, now).held())
        .map(entry -> Survivors.mayLackWrites(view(voter, entry, now)))
        .orElse(List.of());
  }

  static RoleView view(VoterState voter, Entry entry, MonotonicTime now) {
    return new RoleView(
        voter.setup().self(),
        voter.setup().database(),
        voter.setup().lease(),
        voter.setup().election(),
        entry,
        voter.observations(),
        voter.leaderMemory(),
        List.of(),
        now);
  }

  /** Says what is wrong and what to do, or returns nothing if no operator has to decide. */
  static Optional<String> problem(VoterState voter, MonotonicTime now) {
    List<NodeId> survivors = survivors(voter, now);
    if (survivors.isEmpty()) {
      return Optional.empty();
    }
    RoleView view = view(voter, voter.replica().accepted().orElseThrow(), now);
    List<NodeId> missing =
        view.dataNodes().stream().filter(node -> !survivors.contains(node)).toList();
    String choice =
        missing.isEmpty()
            ? "put back a data directory that has them"
            : "bring back " + Words.list(missing);
    return Optional.of(
        ("%s may lack acknowledged writes, so no standby is promoted%s; %s, or, if that is not"
                + " possible, accept the loss: regent failover --accept-data-loss")
            .formatted(Words.list(survivors), positions(view, survivors), choice));
  }

  /** Compares the nodes' WAL with the acknowledged WAL, if one of them lacks some of it (A1). */
  private static String positions(RoleView view, List<NodeId> survivors) {
    List<NodeReport> reports =
        survivors.stream().flatMap(node -> view.fresh(node).stream()).toList();
    if (reports.stream().noneMatch(report -> RequiredWal.isMissingOn(view, report))) {
      return "";
    }
    return reports.stream()
        .map(report -> report.session().node() + extent(RequiredWal.missingBytes(view, report)))
        .collect(Collectors.joining(", ", " (of the WAL that is known to be acknowledged, ", ")"));
  }

  private static String extent(long missingBytes) {
    return missingBytes == 0 ? " has all" : " lacks at least " + ByteFormat.of(missingBytes);
  }
}
