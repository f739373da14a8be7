package dev.regent.controller.http.view;

import dev.regent.controller.role.outlook.ZoneOutlook;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Which zones the cluster could lose now and still recover by itself without losing a commit (Z4),
 * as the status shows it.
 *
 * @param text the answer in a few words
 * @param commitsInTwoZones whether every acknowledged commit is in two zones
 */
public record ZoneOutlookView(
    String text, boolean commitsInTwoZones, List<String> nodesWithoutZone, List<ZoneView> zones) {

  /**
   * One zone.
   *
   * @param mayFail whether, after the loss of the zone, the cluster would accept commits again by
   *     itself, and lose none
   * @param atRisk whether {@code mayFail} is false, although the present machines and mode would
   *     allow it to be true
   * @param reason why the zone must not fail
   * @param advice the commands that would let the zone fail safely
   */
  public record ZoneView(
      String name,
      List<String> nodes,
      boolean mayFail,
      boolean atRisk,
      Optional<String> reason,
      Optional<String> advice) {}

  static ZoneOutlookView of(ZoneOutlook outlook) {
    return new ZoneOutlookView(
        outlook.text(),
        outlook.commitsInTwoZones(),
        names(outlook.nodesWithoutZone()),
        outlook.zones().stream().map(ZoneOutlookView::of).toList());
  }

  private static ZoneView of(ZoneOutlook.Verdict verdict) {
    return new ZoneView(
        verdict.zone().name(),
        names(verdict.nodes()),
        verdict.mayFail(),
        verdict.atRisk(),
        verdict.reason(),
        verdict.advice());
  }

  private static List<String> names(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::name).toList();
  }
}
