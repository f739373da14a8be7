package dev.regent.controller.http.metrics;

import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.ZoneOutlookView;
import dev.regent.controller.http.view.ZoneOutlookView.ZoneView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Writes, for each zone, whether the cluster would survive its loss (Z4). It writes nothing if no
 * node has a zone.
 */
record ZoneMetrics(Exposition text, Map<String, ZoneOutlookView> outlooks) {

  static void write(Exposition text, Map<String, StatusView> statuses) {
    Map<String, ZoneOutlookView> outlooks = new TreeMap<>();
    statuses.forEach((labels, status) ->
        status.monitoring().zoneOutlook().ifPresent(outlook -> outlooks.put(labels, outlook)));
    if (!outlooks.isEmpty()) {
      new ZoneMetrics(text, outlooks).write();
    }
  }

  private void write() {
    flag(
        "regent_zone_may_fail",
        "1 if the cluster would recover from the loss of the zone by itself, and lose no commit.",
        ZoneView::mayFail);
    flag(
        "regent_zone_at_risk",
        "1 if the zone must not fail, although the present machines and mode would allow it.",
        ZoneView::atRisk);
    String spread = "regent_commits_in_two_zones";
    text.head(spread, "1 if every acknowledged commit is in two zones.");
    outlooks.forEach((labels, outlook) ->
        text.sample(spread, labels, Optional.of(outlook.commitsInTwoZones() ? 1 : 0)));
  }

  private void flag(String name, String help, Predicate<ZoneView> value) {
    text.head(name, help);
    outlooks.forEach((labels, outlook) -> {
      for (ZoneView zone : outlook.zones()) {
        String all = labels + "," + Exposition.label("member_zone", zone.name());
        text.sample(name, all, Optional.of(value.test(zone) ? 1 : 0));
      }
    });
  }
}
