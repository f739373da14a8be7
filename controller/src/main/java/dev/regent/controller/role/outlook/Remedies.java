package dev.regent.controller.role.outlook;

import dev.regent.controller.role.command.CommandRules;
import dev.regent.controller.role.view.RoleView;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import dev.regent.protocol.command.Command;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Says why the distribution of the nodes and votes over the zones (the {@link Placement}) does not
 * survive the loss of a zone even when all nodes are healthy, and how to correct that. It names a
 * command only if the command would be accepted now (I14).
 */
final class Remedies {
  private static final String BY = "an operator";

  private final RoleView view;
  private final Placement placement;
  private final Optional<VotePlan> plan;

  /**
   * A fault of the placement.
   *
   * @param isAvoidable whether the present machines are enough to correct it in the present mode
   */
  record Fault(String reason, Optional<String> advice, boolean isAvoidable) {}

  Remedies(RoleView view, Placement placement) {
    this.view = view;
    this.placement = placement;
    boolean lacksVotes =
        placement.zones().size() > 2
            && placement.zones().stream()
                .flatMap(zone -> ZoneLoss.whenHealthy(placement, zone).obstacle().stream())
                .anyMatch(obstacle -> obstacle.cause() == ZoneLoss.Cause.VOTES);
    this.plan = lacksVotes ? VotePlan.best(placement) : Optional.empty();
  }

  Optional<Fault> of(Zone zone) {
    List<NodeId> unplaced = placement.ids(node -> node.zone().isEmpty());
    Optional<ZoneLoss.Obstacle> obstacle = ZoneLoss.whenHealthy(placement, zone).obstacle();
    boolean isKnown = placement.zoneOf(placement.primary()).isPresent();
    return unplaced.isEmpty() || (isKnown && obstacle.isEmpty())
        ? obstacle.map(one -> of(zone, one))
        : Optional.of(withoutZone(unplaced, zone));
  }

  private Fault of(Zone zone, ZoneLoss.Obstacle obstacle) {
    String reason = obstacle.text();
    return switch (obstacle.cause()) {
      case VOTES -> votes(zone, reason);
      case NO_STANDBY, SYNCHRONOUS_SET ->
          new Fault(reason, Optional.of(invite("standby in another zone", "")), false);
      case ASYNCHRONOUS -> new Fault(reason, availability("run "), false);
      case PROTECTION ->
          new Fault(
              reason,
              Optional.of(
                  invite("standby in another zone", "") + availability(", or run ").orElse("")),
              false);
    };
  }

  private Fault withoutZone(List<NodeId> nodes, Zone zone) {
    NodeId first = nodes.getFirst();
    return new Fault(
        "%s no zone and might fail together with it"
            .formatted(ZoneOutlook.listed(nodes) + (nodes.size() == 1 ? " has" : " have")),
        Optional.of("run regent set-node --node %s --zone ZONE".formatted(first))
            .filter(_ -> isAccepted(new Command.SetZone(first, Optional.of(zone), BY))),
        true);
  }

  private Fault votes(Zone zone, String reason) {
    if (placement.zones().size() == 2) {
      return new Fault(
          reason + "; with two zones, no distribution of the votes lets either of them fail",
          Optional.of(invite("witness in a third zone", " --witness")),
          false);
    }
    return plan.filter(better -> better.survivable().contains(zone))
        .map(better -> new Fault(reason, commands(better.steps()), true))
        .orElseGet(() ->
            new Fault(reason, Optional.of(invite("witness in another zone", " --witness")), false));
  }

  private Optional<String> commands(List<Command.SetVote> steps) {
    return Optional.of(
            steps.stream()
                .map(step ->
                    "regent %s-vote --node %s"
                        .formatted(step.votes() ? "give" : "take", step.node()))
                .collect(Collectors.joining(", and then ", "run ", "")))
        .filter(_ -> isAccepted(steps.getFirst()));
  }

  private Optional<String> availability(String introduction) {
    var order = new Command.SetMode(Optional.of(ProtectionMode.AVAILABILITY), Optional.empty(), BY);
    return Optional.of(introduction + "regent set-mode --mode availability")
        .filter(_ -> isAccepted(order));
  }

  /**
   * Advises adding a node. The text names both commands, because the right one depends on whether
   * the cluster is secured, which the ledger does not record.
   */
  private static String invite(String what, String option) {
    return "add a %s with regent invite%s --zone ZONE ".formatted(what, option);
  }

  private boolean isAccepted(Command command) {
    return CommandRules.advice(view).refusal().apply(command).isEmpty();
  }
}
