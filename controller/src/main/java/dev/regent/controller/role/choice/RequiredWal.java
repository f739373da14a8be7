package dev.regent.controller.role.choice;

import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.state.Promotion;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.wal.AcknowledgedPosition;
import dev.regent.protocol.wal.WalHistory;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The one rule that keeps a node without the acknowledged WAL from becoming the primary (A1). It
 * judges a node by its WAL, because its volume may have come back from a snapshot.
 */
public final class RequiredWal {
  private RequiredWal() {}

  /**
   * Returns the position that a new primary's WAL must contain, if one is known. A position from
   * before the last promotion counts only up to that promotion, because the promotion has either
   * passed this rule or had an operator's consent.
   */
  public static Optional<WalPosition> position(RoleView view) {
    return last(view).flatMap(last -> newest(view).map(known -> limited(known, last)));
  }

  private static WalPosition limited(AcknowledgedPosition known, Promotion last) {
    return isBefore(known, last) && known.position().lsn().isAtLeast(last.endOfRecovery())
        ? new WalPosition(known.timeline(), last.endOfRecovery())
        : known.position();
  }

  /** Returns whether a server that answers has all the WAL that a primary must have. */
  public static boolean isOn(RoleView view, NodeReport report) {
    return missingBytes(view, report) == 0;
  }

  /**
   * Returns whether a server that has just been promoted has that WAL. If the server has stopped
   * answering since, only the end of its recovery can be compared.
   */
  public static boolean isOn(RoleView view, NodeReport report, NodeReport.Promoted promoted) {
    return report.history().isPresent()
        ? isOn(view, report)
        : position(view).stream().allMatch(one -> promoted.endOfRecovery().isAtLeast(one.lsn()));
  }

  /**
   * Returns whether a node is known to lack some of that WAL. While a standby may still be
   * receiving WAL, its report can be older than the primary's, and proves no lack.
   */
  public static boolean isMissingOn(RoleView view, NodeReport report) {
    return report.cut().isPresent() && !isOn(view, report);
  }

  /**
   * Returns the candidates that pass the rule. A node that was promoted by hand outranks the others
   * by its timeline, so it must also have all that the members of S have.
   */
  static List<NodeReport> among(RoleView view, List<NodeReport> candidates) {
    List<NodeReport> passing = candidates.stream().filter(one -> !isMissingOn(view, one)).toList();
    List<WalPosition> confirmed =
        passing.stream()
            .filter(one -> view.state().sync().contains(one.session().node()))
            .flatMap(one -> trustedEnds(one).reversed().stream().limit(1))
            .toList();
    return passing.stream()
        .filter(one ->
            !isPromotedByHand(one)
                || confirmed.stream().allMatch(end -> missing(one, trustedEnds(one), end) == 0))
        .toList();
  }

  /** Returns the nodes that lack the least, among which an operator's accepted loss is smallest. */
  public static List<NodeReport> nearest(RoleView view, List<NodeReport> reports) {
    long least = reports.stream().mapToLong(one -> missingBytes(view, one)).min().orElse(0);
    return reports.stream().filter(one -> missingBytes(view, one) == least).toList();
  }

  /**
   * Returns how many bytes of the required WAL a server that answers lacks, at least. The last
   * promoted node must also have the WAL up to its own promotion.
   */
  public static long missingBytes(RoleView view, NodeReport report) {
    return last(view).map(last -> missingBytes(view, report, last)).orElse(0L);
  }

  private static long missingBytes(RoleView view, NodeReport report, Promotion last) {
    WalPosition promotion = new WalPosition(last.timeline(), last.endOfRecovery());
    long ofOwn =
        last.node().equals(report.session().node()) ? missing(report, ends(report), promotion) : 0;
    List<WalPosition> trusted = trustedEnds(report);
    return newest(view)
        .filter(known -> !isBefore(known, last) || missing(report, trusted, promotion) > 0)
        .map(known -> Math.max(ofOwn, missing(report, trusted, limited(known, last))))
        .orElse(ofOwn);
  }

  private static long missing(NodeReport report, List<WalPosition> ends, WalPosition required) {
    WalPosition rank = report.postgres().rank();
    if (report.history().isEmpty() && rank.timeline().compareTo(required.timeline()) > 0) {
      // Release 0.5.0 reports no history, so a later timeline is taken to descend from this one.
      return Math.max(0, required.lsn().bytesSince(rank.lsn()));
    }
    if (report.history().filter(own -> own.omits(required.timeline())).isPresent()) {
      return 0;
    }
    WalPosition common = WalPosition.NONE;
    for (WalPosition end : ends) {
      common = end.timeline().compareTo(required.timeline()) <= 0 ? end : common;
    }
    long least = common.timeline().equals(required.timeline()) ? 0 : 1;
    return Math.max(least, required.lsn().bytesSince(common.lsn()));
  }

  /** Returns where the node's WAL ends on each of its timelines, oldest first. */
  private static List<WalPosition> ends(NodeReport report) {
    return Stream.concat(
            report.history().stream().flatMap(own -> own.forks().stream()),
            Stream.of(report.postgres().rank()))
        .toList();
  }

  /** Returns those of the {@link #ends} that are on timelines of the ledger. */
  private static List<WalPosition> trustedEnds(NodeReport report) {
    Optional<TimelineId> byHand = report.history().flatMap(WalHistory::byHandFrom);
    return ends(report).stream()
        .filter(end -> byHand.filter(from -> end.timeline().compareTo(from) >= 0).isEmpty())
        .toList();
  }

  static boolean isPromotedByHand(NodeReport report) {
    return report.history().filter(WalHistory::promotedByHand).isPresent();
  }

  /** Returns the last promotion, unless a major upgrade is replacing its WAL (U5). */
  private static Optional<Promotion> last(RoleView view) {
    return view.state()
        .lastPromoted()
        .filter(_ -> view.state().upgradeIn(Upgrade.Stage.SWITCHING).isEmpty());
  }

  /** Returns the newest known position, unless a major upgrade has replaced its WAL. */
  private static Optional<AcknowledgedPosition> newest(RoleView view) {
    return view.observations()
        .acknowledged()
        .newest(view.state().formation())
        .filter(known -> view.state().systemId().equals(Optional.of(known.systemId())));
  }

  private static boolean isBefore(AcknowledgedPosition known, Promotion last) {
    return last.token().isAbove(known.token()) || known.timeline().compareTo(last.timeline()) < 0;
  }
}
