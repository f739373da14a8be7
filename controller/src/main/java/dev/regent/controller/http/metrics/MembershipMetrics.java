package dev.regent.controller.http.metrics;

import dev.regent.controller.http.view.StatusView;
import java.util.Map;
import java.util.Optional;

/**
 * The state of each voter's daemon in Akka Cluster, and how often it has been downed, which is
 * Akka's word for declaring a member dead.
 */
final class MembershipMetrics {

  private static final String STATE = "regent_membership_state";
  private static final String DOWNINGS = "regent_membership_downings_total";

  private MembershipMetrics() {}

  /**
   * Writes the samples. {@code statuses} has one entry for each database, whose key is the text of
   * that database's Prometheus labels.
   */
  static void write(Exposition text, Map<String, StatusView> statuses) {
    text.head(STATE, "1 for the current state of each voter's daemon in Akka Cluster.");
    statuses.forEach((labels, status) -> {
      for (StatusView.MemberView member : status.daemons().membership()) {
        String state = Exposition.label("state", member.state());
        text.sample(STATE, of(labels, member) + "," + state, Optional.of(1));
      }
    });
    text.head(DOWNINGS, "counter", "Number of times that Akka Cluster downed a voter's daemon.");
    statuses.forEach((labels, status) -> {
      for (StatusView.MemberView member : status.daemons().membership()) {
        text.sample(DOWNINGS, of(labels, member), Optional.of(member.downings()));
      }
    });
  }

  private static String of(String labels, StatusView.MemberView member) {
    return labels + "," + Exposition.label("member", member.node());
  }
}
