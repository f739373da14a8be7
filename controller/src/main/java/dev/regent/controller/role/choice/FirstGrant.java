package dev.regent.controller.role.choice;

import dev.regent.config.settings.DataNodeSettings;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.event.GrantReason;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.event.RunningPrimary;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.PostgresStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the first primary of a new cluster. This requires reports from all data nodes, and a
 * single system identifier (L6).
 */
public final class FirstGrant {
  private FirstGrant() {}

  public static RoleDecision decide(RoleView view) {
    if (view.settings().site().isPresent()) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_ALL_DATA_NODES);
    }
    List<NodeReport> reports = new ArrayList<>();
    for (NodeId node : view.dataNodes()) {
      Optional<NodeReport> report = view.fresh(node);
      if (report.isEmpty()) {
        return new RoleDecision.Hold(Reason.WAITING_FOR_ALL_DATA_NODES);
      }
      reports.add(report.get());
    }
    List<NodeReport> holding =
        reports.stream()
            .filter(report -> report.postgres().status() != PostgresStatus.ABSENT)
            .toList();
    if (holding.stream().anyMatch(NodeReport::paused)) {
      return pauseOver(holding);
    }
    if (holding.isEmpty()) {
      // After a disaster recovery, the ledger already has a system identifier. The database that it
      // identifies must not be replaced by a new, empty one (L9).
      return view.state().systemId().isPresent()
          ? new RoleDecision.Hold(Reason.WAITING_FOR_RECOVERY)
          : new RoleDecision.Propose(new LedgerEvent.BootstrapStarted(firstInOrder(view)));
    }
    return highest(view, holding);
  }

  /**
   * Takes over a primary that was running before Regent, by starting the new cluster in a pause
   * (H6). Such a server is recognized by its node having been paused before the ledger was formed.
   * It must keep running, so Regent must not touch it until its guard is armed, that is, enforces
   * the lease.
   */
  private static RoleDecision pauseOver(List<NodeReport> holding) {
    List<SystemId> systems =
        holding.stream()
            .flatMap(report -> report.postgres().systemId().stream())
            .distinct()
            .toList();
    if (systems.size() > 1) {
      return new RoleDecision.Hold(Reason.SYSTEM_IDS_DIFFER);
    }
    List<NodeReport> writable =
        holding.stream().filter(report -> report.postgres().status().isOutOfRecovery()).toList();
    // A server that answers only with errors has no known position yet (R9).
    boolean isKnown = writable.stream().allMatch(report -> report.postgres().consistent());
    if (systems.isEmpty() || writable.size() != 1 || !writable.getFirst().paused() || !isKnown) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_RUNNING_PRIMARY);
    }
    NodeId node = writable.getFirst().session().node();
    return new RoleDecision.Propose(
        new LedgerEvent.Paused("adopt", Optional.of(new RunningPrimary(node, systems.getFirst()))));
  }

  /** Returns the node that creates the database if all are empty, by priority and then by name. */
  private static NodeId firstInOrder(RoleView view) {
    return view.settings().dataNodes().stream()
        .max(
            Comparator.comparing((DataNodeSettings one) -> one.firstTags().mayLead())
                .thenComparingInt(DataNodeSettings::priority)
                .thenComparing(DataNodeSettings::node, Comparator.reverseOrder()))
        .orElseThrow()
        .node();
  }

  private static RoleDecision highest(RoleView view, List<NodeReport> holding) {
    boolean ready =
        holding.stream().allMatch(report -> Candidates.isFit(report) && !isOld(view, report));
    if (!ready) {
      return new RoleDecision.Hold(Reason.WAITING_FOR_RECOVERY);
    }
    long systems = holding.stream().map(report -> report.postgres().systemId()).distinct().count();
    if (systems > 1) {
      return new RoleDecision.Hold(Reason.SYSTEM_IDS_DIFFER);
    }
    return grant(view, Candidates.best(view, holding).orElseThrow(), holding);
  }

  /**
   * Returns whether the node still runs the data directory that a major upgrade has replaced. A
   * first grant also follows a disaster recovery ({@code regent recover}), and the surviving node
   * may not have switched to its upgraded directory yet (U4).
   */
  private static boolean isOld(RoleView view, NodeReport report) {
    return view.state()
        .upgrade()
        .flatMap(upgrade -> report.postgres().systemId().filter(upgrade::hasReplaced))
        .isPresent();
  }

  public static RoleDecision bootstrapped(RoleView view, NodeId node) {
    return view.fresh(node)
        .filter(Candidates::isFit)
        .map(report -> grant(view, report, List.of(report)))
        .orElseGet(() -> new RoleDecision.Hold(Reason.BOOTSTRAPPING));
  }

  public static RoleDecision grant(RoleView view, NodeReport chosen, List<NodeReport> among) {
    SystemId systemId = chosen.postgres().systemId().orElseThrow();
    return new RoleDecision.Propose(
        new LedgerEvent.PrimaryGranted(
            chosen.session(),
            systemId,
            view.nextTimeline(),
            GrantReason.FIRST,
            Candidates.describe(among, among),
            0));
  }
}
