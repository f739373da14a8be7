package dev.regent.controller.role.choice;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.role.view.Backlog;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.event.GrantCandidate;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.ModeOrder;
import dev.regent.protocol.state.Promotion;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Judges and ranks single nodes. {@link Succession} says which of them can take over (S2). */
public final class Candidates {
  private Candidates() {}

  /** Returns whether the server is a consistent standby with an intact data directory. */
  public static boolean isFit(NodeReport report) {
    return report.postgres().status() == PostgresStatus.STANDBY
        && report.postgres().consistent()
        && report.directoryIntact()
        && report.postgres().systemId().isPresent();
  }

  public static boolean isOurs(NodeReport report, DatabaseState state) {
    return state.systemId().isEmpty() || report.postgres().systemId().equals(state.systemId());
  }

  /**
   * Returns whether the report comes from the last promoted node, which is a candidate even if no
   * other node reports (S2). The node must still have the WAL up to its promotion, and must not be
   * behind any report on that timeline. It may be on a later timeline, from a promotion that was
   * never committed: no write was acknowledged under such a promotion (S4), and no standby followed
   * it.
   */
  public static boolean isLastPromoted(RoleView view, NodeReport report) {
    Optional<Promotion> last =
        view.state().lastPromoted().filter(p -> p.node().equals(report.session().node()));
    if (last.isEmpty()) {
      return false;
    }
    WalPosition rank = report.postgres().rank();
    WalPosition promotion = new WalPosition(last.get().timeline(), last.get().endOfRecovery());
    return rank.compareTo(promotion) >= 0
        && view.dataNodes().stream()
            .flatMap(node -> view.last(node).stream())
            .filter(other -> isOurs(other, view.state()) && !RequiredWal.isPromotedByHand(other))
            .map(other -> knownPosition(view, other))
            .filter(other -> other.timeline().equals(promotion.timeline()))
            .allMatch(other -> rank.lsn().isAtLeast(other.lsn()));
  }

  /**
   * Returns how far the node's WAL reaches. A server that is down or starting reports no position,
   * but still has the WAL that it last reported, unless its directory is being replaced.
   */
  private static WalPosition knownPosition(RoleView view, NodeReport report) {
    return view.observations()
        .position(report.session().node())
        .filter(_ -> report.directoryIntact())
        .orElseGet(() -> report.postgres().rank());
  }

  /**
   * Selects the candidate with the highest (timeline, max(flushed, replayed)). Among equals, it
   * excludes those that could misread the data (A5) or have a much larger replay backlog, and then
   * prefers a node that has neither a full disk nor damaged data (Q3), one that has the commit
   * library (S6), and one that is not drained (Z6). Priority, the last primary's zone (Z5) and the
   * name decide the rest.
   */
  public static Optional<NodeReport> best(RoleView view, List<NodeReport> candidates) {
    Optional<WalPosition> furthest =
        candidates.stream().map(report -> report.postgres().rank()).max(WalPosition::compareTo);
    List<NodeReport> equal =
        Misreading.avoided(
            candidates.stream()
                .filter(report -> furthest.equals(Optional.of(report.postgres().rank())))
                .toList());
    long least = equal.stream().mapToLong(report -> report.postgres().unreplayed()).min().orElse(0);
    return equal.stream()
        .filter(report -> report.postgres().unreplayed() - least <= Backlog.MUCH_BYTES)
        .max(
            Comparator.comparing(Candidates::isSound)
                .thenComparing(report -> !report.warns(WarningCode.COMMIT_LIBRARY))
                .thenComparing(report -> !view.state().isDrained(report.session().node()))
                .thenComparingInt(report -> priority(view, report.session().node()))
                .thenComparing(report -> isInPrimaryZone(view, report))
                .thenComparing(report -> report.session().node(), Comparator.reverseOrder()));
  }

  /**
   * Selects the target of a switchover. It prefers the primary's zone (Z5), unless a node in
   * another zone has a higher priority. Being ahead for a moment does not outweigh the zone,
   * because every target catches up before it is promoted.
   */
  public static Optional<NodeReport> bestTarget(RoleView view, List<NodeReport> targets) {
    int highest =
        targets.stream()
            .mapToInt(report -> priority(view, report.session().node()))
            .max()
            .orElse(0);
    List<NodeReport> near =
        targets.stream()
            .filter(report -> isInPrimaryZone(view, report) && isSound(report))
            .filter(report -> priority(view, report.session().node()) == highest)
            .toList();
    return best(view, near.isEmpty() ? targets : near);
  }

  private static boolean isInPrimaryZone(RoleView view, NodeReport report) {
    return view.state()
        .lastPromoted()
        .filter(last -> view.state().isSameZone(last.node(), report.session().node()))
        .isPresent();
  }

  static boolean isSound(NodeReport report) {
    return report.impairment().isEmpty();
  }

  private static int priority(RoleView view, NodeId node) {
    return view.settings().dataNode(node).map(DataNodeSettings::priority).orElse(0);
  }

  /**
   * Returns whether a candidate is eligible in performance mode. It must be within the permitted
   * lag, and have every write that was acknowledged under an earlier synchronous mode (M12). It
   * must not have a history that a restore has replaced (B5).
   */
  static boolean isNearEnough(RoleView view, NodeReport candidate) {
    Optional<WalPosition> reached = view.state().order().flatMap(ModeOrder::reached);
    TimelineId timeline = candidate.postgres().rank().timeline();
    boolean isReplaced =
        view.state().restores().filter(all -> all.isReplaced(timeline)).isPresent();
    return lag(view, candidate) <= view.settings().maxLagBytes()
        && !isReplaced
        && reached.filter(from -> candidate.postgres().rank().compareTo(from) < 0).isEmpty();
  }

  /**
   * Returns how many bytes a candidate is behind the last known position of the last promoted
   * primary. The result is 0 before any promotion, and {@link Long#MAX_VALUE} if the lag is
   * unknown.
   */
  public static long lag(RoleView view, NodeReport candidate) {
    return view.state().lastPromoted().map(last -> lag(view, last, candidate)).orElse(0L);
  }

  private static long lag(RoleView view, Promotion last, NodeReport candidate) {
    WalPosition rank = candidate.postgres().rank();
    Optional<WalPosition> old =
        view.observations()
            .position(last.node())
            .filter(position -> position.timeline().equals(last.timeline()));
    if (old.isEmpty() || rank.timeline().compareTo(last.timeline()) > 0) {
      return Long.MAX_VALUE;
    }
    // A candidate on an older timeline shares only the WAL before the fork with the primary.
    boolean forked =
        rank.timeline().compareTo(last.timeline()) < 0
            && rank.lsn().isAtLeast(last.endOfRecovery());
    Lsn common = forked ? last.endOfRecovery() : rank.lsn();
    return Math.max(0, old.get().lsn().bytesSince(common));
  }

  /** Describes the nodes that were considered, for the event that records the grant. */
  public static List<GrantCandidate> describe(List<NodeReport> all, List<NodeReport> eligible) {
    return all.stream()
        .map(report ->
            new GrantCandidate(
                report.session().node(), report.postgres().rank(), eligible.contains(report)))
        .toList();
  }

  /**
   * Returns why an impaired node, such as one with a full disk or damaged data, cannot be the
   * target of a switchover (Q3). It may be the target if the primary is stopping in any case.
   */
  public static Optional<String> impairment(RoleView view, NodeReport target) {
    return target.impairment().filter(_ -> !view.isPrimaryStopping()).map("it "::concat);
  }
}
