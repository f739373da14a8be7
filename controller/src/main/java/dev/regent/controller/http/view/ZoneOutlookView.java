package dev.regent.controller.http.view;

import dev.regent.controller.role.outlook.ZoneOutlook;
import dev.regent.protocol.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * Which zones may fail now (Z4), as the status shows it.
 *
 * @param text the answer in a few words
 * @param commitsInTwoZones whether every acknowledged commit is in two zones
 */
public record ZoneOutlookView(
    String text, boolean commitsInTwoZones, List<String> nodesWithoutZone, List<ZoneView> zones) {

  /**
   * One zone.
   *
   * @param mayFail whether the cluster would accept commits again by itself, and lose none
   * @param atRisk whether it must not fail, although the present machines and mode would allow it
   * @param reason why it must not fail
   * @param advice the commands that would change that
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
