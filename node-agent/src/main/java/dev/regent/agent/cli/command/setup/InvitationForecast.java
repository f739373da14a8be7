package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.client.JsonObject;
import dev.regent.controller.role.outlook.Placement;
import dev.regent.controller.role.outlook.Placement.Kind;
import dev.regent.controller.role.outlook.ZoneForecast;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.ProtectionMode;
import dev.regent.protocol.Zone;
import java.util.Locale;
import java.util.Optional;

/**
 * Describes, for {@code regent invite --dry-run}, the role that a new machine would get and how it
 * would change which zones the cluster can afford to lose. The coordinator cannot answer a dry run
 * for a machine that has not connected yet, so this class runs the coordinator's calculation
 * ({@link ZoneForecast}) locally, on the nodes that the status lists.
 */
record InvitationForecast(JsonObject status) {
  /** Stands for the new machine, which has no name yet. */
  private static final NodeId NEWCOMER = new NodeId("the-invited-machine");

  String text(boolean isWitness, boolean votes, Optional<Zone> zone) {
    var node =
        new Placement.Node(
            NEWCOMER, zone, isWitness ? Kind.WITNESS : Kind.DATA, isWitness || votes);
    return "dry run, nothing was changed; the machine would join as a %s%s%s"
        .formatted(
            isWitness ? "witness" : votes ? "standby with a vote" : "standby without a vote",
            zone.map(its -> " in zone " + its).orElse(""),
            placement().map(before -> "; " + ZoneForecast.adding(before, node)).orElse(""));
  }

  private Optional<Placement> placement() {
    return status
        .text("primary")
        .filter(_ -> status.object("zoneOutlook").isPresent())
        .map(primary -> {
          JsonObject sync = status.object("sync").orElseThrow();
          String mode = sync.text("orderedMode").orElse(status.shown("mode"));
          return new Placement(
              status.objects("nodes").stream().map(this::node).toList(),
              new NodeId(primary),
              ProtectionMode.valueOf(mode.toUpperCase(Locale.ROOT)),
              sync.number("wantedConfirmations").orElseThrow().intValue());
        });
  }

  private Placement.Node node(JsonObject node) {
    String name = node.shown("node");
    return new Placement.Node(
        new NodeId(name),
        status.object("zoneOutlook").orElseThrow().objects("zones").stream()
            .filter(zone -> zone.texts("nodes").contains(name))
            .findFirst()
            .map(zone -> new Zone(zone.shown("name"))),
        kind(node),
        status.objects("voters").stream().anyMatch(voter -> voter.shown("node").equals(name)));
  }

  private Kind kind(JsonObject node) {
    if (!node.shown("role").equals("witness")) {
      return node.texts("tags").stream()
              .anyMatch(tag -> tag.matches("never-.*|follows .*|delay .*"))
          ? Kind.EXCLUDED
          : Kind.DATA;
    }
    return status
            .object("witnessWal")
            .filter(wal -> wal.is("enabled") && wal.text("node").equals(node.text("node")))
            .isPresent()
        ? Kind.WAL_WITNESS
        : Kind.WITNESS;
  }
}
