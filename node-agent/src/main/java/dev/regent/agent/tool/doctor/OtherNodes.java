package dev.regent.agent.tool.doctor;

import dev.regent.agent.linux.address.DuplicateAddressProbe;
import dev.regent.agent.linux.address.VirtualAddress;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.VipSettings;
import dev.regent.controller.http.metrics.Metrics;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The other nodes' metrics, which need no authentication even in a secured cluster.
 *
 * @param metrics the metrics of each node, or an empty string if it did not answer
 */
record OtherNodes(Map<NodeId, String> metrics) {
  private static final Duration PATIENCE = Duration.ofSeconds(2);
  private static final int MAX_METRICS_BYTES = 2 << 20;

  static OtherNodes ask(LoadResult.Loaded settings) {
    return new OtherNodes(
        settings.cluster().nodes().stream()
            .filter(node -> !node.id().equals(settings.local().self()))
            .parallel()
            .collect(Collectors.toMap(node -> node.id(), node -> metrics(node.httpEndpoint()))));
  }

  private static String metrics(Endpoint at) {
    try {
      URLConnection connection =
          URI.create("http://%s/metrics".formatted(at)).toURL().openConnection(Proxy.NO_PROXY);
      connection.setConnectTimeout((int) PATIENCE.toMillis());
      connection.setReadTimeout((int) PATIENCE.toMillis());
      try (InputStream body = connection.getInputStream()) {
        return new String(body.readNBytes(MAX_METRICS_BYTES), StandardCharsets.UTF_8);
      }
    } catch (IOException away) {
      // PortChecks reports unreachable nodes.
      return "";
    }
  }

  /**
   * Warns if other nodes have this machine's {@code /etc/machine-id}, as cloned virtual machines
   * do. If a clone with the same ID replaces a lost machine, the cluster takes it for that machine,
   * and gives it the vote without an operator's confirmation (L6).
   */
  Optional<Diagnosis> clones(String machineId) {
    List<String> same =
        metrics.entrySet().stream()
            .filter(node -> node.getValue().contains(Metrics.machineLabel(machineId)))
            .map(node -> node.getKey().name())
            .sorted()
            .toList();
    return same.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Diagnosis.look(
                "machine-id",
                ("it is the same as that of %s. Unless the nodes share one"
                        + " machine, they are clones: delete /etc/machine-id, run"
                        + " systemd-machine-id-setup, and restart regent")
                    .formatted(String.join(" and ", same))));
  }

  /**
   * Warns if some machine on the network already answers for the VIP. The check is skipped if
   * another node is the primary, because that node is expected to hold the VIP.
   */
  Optional<Diagnosis> vipInUse(DatabaseName database, VipSettings vip) {
    String primary = "regent_primary{database=\"%s\",".formatted(database);
    if (metrics.values().stream()
        .flatMap(String::lines)
        .anyMatch(line -> line.startsWith(primary) && line.endsWith(" 1"))) {
      return Optional.empty();
    }
    return DuplicateAddressProbe.about(
            vip.addresses().stream().map(one -> new VirtualAddress(one, vip.device())).toList())
        .objection()
        .map(why ->
            Diagnosis.look(
                "vip",
                why
                    + ". No primary takes it while another machine answers for it; free it, or name"
                    + " another"));
  }
}
