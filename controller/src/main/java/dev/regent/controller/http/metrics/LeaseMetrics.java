package dev.regent.controller.http.metrics;

import dev.regent.controller.http.view.LeaseAdvice;
import dev.regent.controller.http.view.StatusView;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Writes how many failovers each timing profile would have caused, given the primary's observed
 * stalls, and which profile {@link LeaseAdvice} recommends. That "shortest safe" profile has the
 * shortest lease that suits the network's round-trip time and would have caused no more failovers
 * than the longest lease.
 */
final class LeaseMetrics {

  private static final String OBSERVED = "regent_lease_observed_seconds";
  private static final String FAILOVERS = "regent_profile_failovers";
  private static final String ADVISED = "regent_profile_advised";

  private LeaseMetrics() {}

  /**
   * Writes the samples. {@code statuses} has one entry for each database, whose key is the text of
   * that database's Prometheus labels.
   */
  static void write(Exposition text, Map<String, StatusView> statuses) {
    Map<String, LeaseAdvice> all = new TreeMap<>();
    statuses.forEach((labels, status) -> all.put(labels, status.lease().advice()));
    text.head(OBSERVED, "Time in the last 7 days for which the primary's silences are known.");
    all.forEach(
        (labels, advice) -> text.sample(OBSERVED, labels, Optional.of(advice.observedMs() / 1000)));
    text.head(FAILOVERS, "Failovers that each profile would have caused in the last 7 days.");
    all.forEach((labels, advice) -> {
      for (LeaseAdvice.ProfileView one : advice.profiles()) {
        text.sample(FAILOVERS, of(labels, one.profile()), Optional.of(one.failovers()));
      }
    });
    text.head(ADVISED, "1 for the shortest safe profile.");
    all.forEach((labels, advice) ->
        advice
            .shortestSafe()
            .ifPresent(name -> text.sample(ADVISED, of(labels, name), Optional.of(1))));
  }

  private static String of(String labels, String profile) {
    return labels + "," + Exposition.label("profile", profile);
  }
}
