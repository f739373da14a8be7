package dev.regent.controller.http.patroni;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import dev.regent.controller.http.view.StatusView;
import dev.regent.controller.http.view.StatusView.NodeView;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The body of {@code GET /cluster}, with Patroni's field names. Witnesses are left out. */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ClusterView(
    List<Member> members,
    String scope,
    Optional<Boolean> pause,
    @JsonProperty("scheduled_switchover") Optional<Map<String, String>> switchover) {
  private static final String UNKNOWN = "unknown";

  /**
   * A data node.
   *
   * @param timeline 0 if it is unknown. The field is never omitted, because tools expect it
   *     whatever the node's state is.
   * @param lag the bytes of WAL that a standby has not replayed. Like the other lags and positions,
   *     it may be "unknown".
   * @param lsn the position up to which a standby has replayed WAL
   */
  @JsonInclude(JsonInclude.Include.NON_ABSENT)
  public record Member(
      String name,
      String role,
      String state,
      @JsonProperty("api_url") Optional<String> apiUrl,
      Optional<String> host,
      Optional<Integer> port,
      int timeline,
      Optional<Object> lag,
      Optional<String> lsn,
      @JsonProperty("receive_lag") Optional<Object> receiveLag,
      @JsonProperty("receive_lsn") Optional<String> receiveLsn,
      @JsonProperty("replay_lag") Optional<Object> replayLag,
      @JsonProperty("replay_lsn") Optional<String> replayLsn,
      Optional<SortedMap<String, Object>> tags,
      @JsonProperty("pending_restart") Optional<Boolean> pendingRestart,
      @JsonProperty("scheduled_restart") Optional<Map<String, String>> restart) {}

  /** Builds the body from the status. {@code nodes} has the HTTP address of each node. */
  public static ClusterView of(StatusView status, Map<NodeId, Endpoint> nodes) {
    return new ClusterView(
        status.nodes().stream()
            .filter(node -> !node.is(NodeView.Role.WITNESS))
            .map(node -> member(node, status, nodes))
            .toList(),
        status.name(),
        PatroniView.flag(status.paused()),
        scheduled(status, "switchover").findFirst().map(next -> switchover(next, status)));
  }

  private static Stream<StatusView.ScheduledView> scheduled(StatusView status, String command) {
    return status.scheduled().stream().filter(one -> one.command().equals(command));
  }

  private static Map<String, String> switchover(StatusView.ScheduledView next, StatusView status) {
    Map<String, String> fields = new TreeMap<>(Map.of("at", next.at()));
    status.primary().ifPresent(node -> fields.put("from", node));
    next.node().ifPresent(node -> fields.put("to", node));
    return fields;
  }

  private static Member member(NodeView node, StatusView status, Map<NodeId, Endpoint> nodes) {
    boolean leader = node.is(NodeView.Role.PRIMARY);
    return new Member(
        node.node(),
        leader ? "leader" : replicaRole(node, status).word(),
        state(node),
        Optional.ofNullable(nodes.get(new NodeId(node.node()))).map("http://%s/patroni"::formatted),
        node.endpoint().map(text -> text.replaceAll(":\\d+$|[\\[\\]]", "")),
        node.endpoint().map(text -> Integer.parseInt(text.substring(text.lastIndexOf(':') + 1))),
        node.timeline().or(() -> status.timeline().filter(known -> leader)).orElse(0),
        ofReplica(leader, node.replayLagBytes()),
        ofReplica(leader, node.replayed()).map(Object::toString),
        ofReplica(leader, node.lagBytes()),
        ofReplica(leader, node.flushed()).map(Object::toString),
        ofReplica(leader, node.replayLagBytes()),
        ofReplica(leader, node.replayed()).map(Object::toString),
        PatroniTags.of(node.tags(), node.follows()),
        PatroniView.flag(
            node.warnings().stream()
                .anyMatch(one -> one.code().equals(WarningCode.PENDING_RESTART.text()))),
        scheduled(status, "restart")
            .filter(one -> one.node().equals(Optional.of(node.node())))
            .findFirst()
            .map(next -> Map.of("schedule", next.at())));
  }

  private static Optional<Object> ofReplica(boolean leader, Optional<?> value) {
    return leader
        ? Optional.empty()
        : Optional.of(value.<Object>map(known -> known).orElse(UNKNOWN));
  }

  private static SyncRole replicaRole(NodeView node, StatusView status) {
    boolean isRelaxing = status.sync().orderedMode().filter("performance"::equals).isPresent();
    return SyncRole.of(
        node.syncMember() && !isRelaxing,
        status.sync().members().size(),
        status.sync().confirmations());
  }

  private static String state(NodeView node) {
    if (!node.reportFresh()) {
      return UNKNOWN;
    }
    return switch (node.postgres()) {
      case "standby" -> node.streaming() ? "streaming" : "running";
      case "primary" -> "running";
      case "unresponsive" -> "crashed";
      case "dying" -> "stopping";
      case "absent" -> "creating replica";
      default -> node.postgres();
    };
  }
}
