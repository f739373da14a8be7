package dev.regent.controller.role.command;

import dev.regent.controller.role.command.CommandRules.Verdict;
import dev.regent.controller.role.view.RoleView;
import dev.regent.controller.role.witness.WitnessView;
import dev.regent.protocol.Member;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.NodeTask;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.command.Command;
import dev.regent.protocol.event.LedgerEvent;
import dev.regent.protocol.message.CommandResult.Kind;
import dev.regent.protocol.report.LowerSettings;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.state.Phase;
import java.util.List;
import java.util.Optional;

/**
 * Checks a command to restart, reinitialize or reload PostgreSQL on a data node. The primary is
 * never reinitialized, and while it serves clients, it is not restarted if a standby could take
 * over.
 */
final class TaskRules {
  private TaskRules() {}

  static Verdict decide(RoleView view, Command.RunTask order) {
    Phase.Primary primary = view.serving();
    List<NodeId> nodes =
        order
            .node()
            .map(List::of)
            .orElseGet(() -> order.kind() == NodeTask.Kind.RELOAD ? reporting(view) : List.of());
    Optional<Verdict> refusal =
        nodes.isEmpty()
            ? refuse(Kind.INVALID, "specify a node")
            : nodes.stream()
                .flatMap(
                    node -> refusal(view, node, order.kind(), primary.holder().node()).stream())
                .findFirst();
    Optional<Verdict> unfit =
        order
            .source()
            .flatMap(source -> source(view, nodes, source))
            .or(() -> damagedSource(view, order));
    if (refusal.isEmpty() && unfit.isPresent()) {
      return unfit.get();
    }
    var event = new LedgerEvent.TaskOrdered(nodes, order.kind(), order.source(), order.by());
    return refusal.orElseGet(() -> CommandRules.ofMember(view, event));
  }

  private static List<NodeId> reporting(RoleView view) {
    return view.dataNodes().stream().filter(node -> view.fresh(node).isPresent()).toList();
  }

  private static Optional<Verdict> refusal(
      RoleView view, NodeId node, NodeTask.Kind kind, NodeId primary) {
    Optional<Verdict> unknown = CommandRules.unknownNode(view, node);
    if (unknown.isPresent()) {
      return unknown;
    }
    if (view.fresh(node).isEmpty()) {
      return refuse(Kind.UNFIT, node + " does not report; start its daemon first");
    }
    if (view.state().tags(node).maintenance()) {
      return refuse(Kind.CONFLICT, node + " is in maintenance; end the maintenance first");
    }
    return switch (kind) {
      case RELOAD -> Optional.empty();
      case RESTART -> restart(view, node, primary);
      case COPY -> copy(view, node, primary).or(() -> unfitLayout(view, node));
      case COPY_IN_PLACE ->
          repeated(view, node)
              .or(() -> copy(view, node, primary))
              .or(() -> unfitLayout(view, node).filter(_ -> !offersInPlace(view, node)));
      case ARCHIVE_LAST_WAL, USE_RESTORE, UNDO_RESTORE ->
          refuse(Kind.INVALID, "only a restore orders this task");
    };
  }

  /** Refuses to reinitialize a node from a source that has damaged pages (Q5). */
  private static Optional<Verdict> damagedSource(RoleView view, Command.RunTask order) {
    NodeId source = order.source().orElse(view.serving().holder().node());
    return view.last(source)
        .filter(report -> report.warns(WarningCode.DAMAGED_PAGES))
        .filter(_ -> order.kind().isCopy())
        .flatMap(_ ->
            refuse(
                Kind.UNFIT,
                source + " has damaged pages and must not be copied; run regent repair"));
  }

  /**
   * Refuses the source of a reinitialization unless it is another node with a running, intact
   * server.
   */
  private static Optional<Verdict> source(RoleView view, List<NodeId> nodes, NodeId source) {
    if (nodes.contains(source)) {
      return refuse(Kind.INVALID, source + " cannot be copied from itself");
    }
    boolean isWhole =
        view.fresh(source)
            .filter(report -> report.postgres().status().answers() && report.directoryIntact())
            .isPresent();
    return CommandRules.unknownNode(view, source)
        .or(() ->
            isWhole
                ? Optional.empty()
                : refuse(Kind.UNFIT, "PostgreSQL on %s cannot be copied now".formatted(source)));
  }

  /** Words the refusal of a command that cannot run on the primary, and advises a switchover. */
  static String isPrimary(RoleView view, NodeId node) {
    return node + " is the primary; " + CommandRules.advice(view).switchoverFirst();
  }

  /**
   * Refuses to restart the primary if a standby could take over, because a switchover should come
   * first. The exception is a primary on which new client connections fail, which may always be
   * restarted. The standby can have the same fault without having noticed it yet, so a switchover
   * might not help. Nor does a switchover apply lower limits (M15).
   */
  private static Optional<Verdict> restart(RoleView view, NodeId node, NodeId primary) {
    boolean switchoverHelps =
        view.fresh(node)
            .filter(report ->
                report.warns(WarningCode.NEW_SESSIONS) || LowerSettings.arePendingOn(report))
            .isEmpty();
    return node.equals(primary) && switchoverHelps && SwitchoverRules.hasTarget(view, primary)
        ? refuse(Kind.CONFLICT, isPrimary(view, node))
        : Optional.empty();
  }

  private static Optional<Verdict> copy(RoleView view, NodeId node, NodeId primary) {
    if (node.equals(primary)) {
      return refuse(Kind.CONFLICT, node + " is the primary, and cannot be reinitialized");
    }
    return wouldStall(view, node) && !canWitnessStandIn(view)
        ? refuse(Kind.UNFIT, stall(view, node))
        : Optional.empty();
  }

  private static Optional<Verdict> unfitLayout(RoleView view, NodeId node) {
    return irreplaceable(view, node).flatMap(why -> refuse(Kind.UNFIT, why));
  }

  /**
   * Returns whether one of the node's warnings advises reinitializing it in place, that is, by
   * overwriting its data directory instead of building a new one beside it. A command that Regent
   * advises must be accepted (I14).
   */
  private static boolean offersInPlace(RoleView view, NodeId node) {
    return view.fresh(node).flatMap(NodeReport::warnings).orElse(List.of()).stream()
        .anyMatch(NodeReport.Warning::offersCopyInPlace);
  }

  /**
   * Refuses to reinitialize a node in place while that is already under way. The second order would
   * delete the base backup that the first one is taking.
   */
  private static Optional<Verdict> repeated(RoleView view, NodeId node) {
    return view.state()
        .member(node)
        .flatMap(Member::task)
        .filter(task -> task.kind() == NodeTask.Kind.COPY_IN_PLACE)
        .flatMap(_ ->
            refuse(
                Kind.CONFLICT,
                node + " is being reinitialized in place already; see regent status"));
  }

  /**
   * Returns why the node's data directory cannot be replaced by renaming another directory, if the
   * node has warned of that. The directory may be a mount point, for example, or contain one.
   */
  static Optional<String> irreplaceable(RoleView view, NodeId node) {
    return view.fresh(node).stream()
        .flatMap(report -> report.warnings().stream().flatMap(List::stream))
        .filter(warning -> warning.is(WarningCode.MOUNT_POINT))
        .map(warning -> "on %s, %s; then restart its daemon".formatted(node, warning.message()))
        .findFirst();
  }

  static String stall(RoleView view, NodeId node) {
    String witness =
        WitnessView.of(view)
            .filter(one -> one.isWanted() && !one.canConfirm())
            .map(one ->
                ", because the witness %s is not receiving WAL (see regent status)"
                    .formatted(one.node()))
            .orElse("");
    return "in protection mode, commits would wait for %s%s".formatted(node, witness)
        + "; unless you add a standby, "
        + CommandRules.advice(view).availabilityFirst();
  }

  /** Returns whether the witness is ready to confirm commits in place of a standby (N2). */
  static boolean canWitnessStandIn(RoleView view) {
    return WitnessView.of(view).filter(WitnessView::canConfirm).isPresent();
  }

  /** Returns whether protection mode would have too few standbys without this node. */
  static boolean wouldStall(RoleView view, NodeId without) {
    DatabaseState state = view.state();
    long left =
        view.dataNodes().stream()
            .filter(node -> !node.equals(without) && state.mayConfirm(node))
            .filter(node -> !state.isDrained(node))
            .filter(node ->
                state.phase().lastHolder().filter(holder -> holder.node().equals(node)).isEmpty())
            .count();
    return state.wantedMode() == ProtectionMode.PROTECTION && left < view.wantedConfirmations();
  }

  private static Optional<Verdict> refuse(Kind kind, String why) {
    return Optional.of(CommandRules.refuse(kind, why));
  }
}
