package dev.regent.agent.cli.command.settings;

import dev.regent.agent.cli.client.ApiRevision;
import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.command.change.CompletionWaiter;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Optional;

/**
 * Finds the nodes that override the cluster's settings after a change. Only a node knows its own
 * files, so this waits briefly for the nodes' reports. A slow node appears in {@code settings
 * diff}.
 *
 * @param path of the database cluster's status
 */
record LocalOverrides(ClusterClient nodes, String path) {
  private static final int POLLS_MAX = 20;

  /** A node reports what it found with the beat after the one that brought the change. */
  private static final int POLLS_AFTER_ARRIVAL = 6;

  List<String> after(ApiRevision change) {
    Optional<JsonObject> status = Optional.empty();
    int arrived = 0;
    for (int poll = 0; poll < POLLS_MAX && arrived < POLLS_AFTER_ARRIVAL; poll++) {
      if (!CompletionWaiter.pause()) {
        break;
      }
      status = nodes.read(path).map(ClusterClient.Read::json);
      if (status.isEmpty()) {
        break;
      }
      arrived += hasArrived(status.get(), change) ? 1 : 0;
    }
    return status
        .map(last -> SettingsDifferences.warnings(last, List.of(WarningCode.LOCAL_OVERRIDE)))
        .orElse(List.of());
  }

  private static boolean hasArrived(JsonObject status, ApiRevision change) {
    return status.objects("nodes").stream()
        .filter(node -> node.is("reportFresh"))
        .flatMap(node -> node.text("obeyedRevision").stream())
        .allMatch(obeyed -> ApiRevision.parse(obeyed).isAtLeast(change));
  }
}
