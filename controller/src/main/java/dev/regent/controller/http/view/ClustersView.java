package dev.regent.controller.http.view;

import dev.regent.config.settings.local.OtherCluster;
import dev.regent.protocol.Endpoint;
import dev.regent.protocol.report.WarningCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The body of {@code GET /api/v1/cells}, which summarizes the state of several clusters. It is
 * built from their nodes' metrics, which even a secured cluster serves without credentials.
 */
public record ClustersView(List<Row> cells) {
  private static final Pattern FLAG =
      Pattern.compile(
          "(?m)^regent_(quorum|primary|redundant|paused|standby_site)"
              + "\\{database=\"([^\"]+)\",node=\"([^\"]+)\"} ([01])$");

  /**
   * Matches the warnings in a node's metrics that concern that node itself. They are always
   * current, whereas its warnings about other nodes come from reports that may be old.
   */
  private static final Pattern OWN_WARNING =
      Pattern.compile(
          "(?m)^regent_node_warning\\{database=\"([^\"]+)\",node=\"([^\"]+)\","
              + "member=\"\\2\",code=\"([^\"]+)\"} 1$");

  /**
   * One database of a cluster, or a cluster about which nothing is known.
   *
   * @param state no-answer, no-majority, no-primary, hindered, paused, not-redundant or redundant.
   *     The state hindered means that the primary is running, but its commits wait, its new
   *     sessions fail or its writes are stopped.
   * @param primary the node that reports itself as the writable primary
   * @param page the URL of the status page for browsers on a node that answered
   * @param silent the addresses that did not answer
   */
  public record Row(
      String cell,
      Optional<String> database,
      String state,
      Optional<String> primary,
      Optional<String> page,
      List<String> silent) {}

  private record Flag(String name, String database, String node, boolean isSet, Endpoint from) {}

  /** Returns whether the view uses this line of a node's metrics. */
  public static boolean isUsed(CharSequence line) {
    return FLAG.matcher(line).matches() || OWN_WARNING.matcher(line).matches();
  }

  /** Returns the rows of a cluster, from the metrics of those of its nodes that answered. */
  public static List<Row> rows(OtherCluster cluster, Map<Endpoint, String> metrics) {
    List<Flag> flags =
        cluster.nodes().stream()
            .flatMap(node ->
                FLAG.matcher(metrics.getOrDefault(node, ""))
                    .results()
                    .map(found ->
                        new Flag(
                            found.group(1),
                            found.group(2),
                            found.group(3),
                            found.group(4).equals("1"),
                            node)))
            .toList();
    List<String> silent =
        cluster.nodes().stream()
            .filter(node -> flags.stream().noneMatch(flag -> flag.from().equals(node)))
            .map(Endpoint::toString)
            .toList();
    if (flags.isEmpty()) {
      return List.of(
          new Row(
              cluster.name(),
              Optional.empty(),
              "no-answer",
              Optional.empty(),
              Optional.empty(),
              silent));
    }
    return flags.stream()
        .collect(Collectors.groupingBy(Flag::database, TreeMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(some -> row(cluster, some, silent, metrics))
        .toList();
  }

  private static Row row(
      OtherCluster cluster, List<Flag> flags, List<String> silent, Map<Endpoint, String> metrics) {
    List<String> majority = set(flags, "quorum").map(Flag::node).toList();
    List<Flag> current = flags.stream().filter(flag -> majority.contains(flag.node())).toList();
    Flag best = current.isEmpty() ? flags.getFirst() : current.getFirst();
    Optional<String> primary = set(flags, "primary").map(Flag::node).findFirst();
    return new Row(
        cluster.name(),
        Optional.of(best.database()),
        set(current, "primary").anyMatch(one -> isHindered(one, metrics))
            ? "hindered"
            : state(current, primary.isPresent()),
        primary,
        Optional.of("http://%s/ui/".formatted(best.from())),
        silent);
  }

  private static boolean isHindered(Flag primary, Map<Endpoint, String> metrics) {
    return OWN_WARNING
        .matcher(metrics.getOrDefault(primary.from(), ""))
        .results()
        .filter(found -> found.group(1).equals(primary.database()))
        .anyMatch(found -> WarningCode.hindrance(found.group(3)).isPresent());
  }

  private static String state(List<Flag> current, boolean serves) {
    if (current.isEmpty()) {
      return "no-majority";
    }
    if (!serves && set(current, "standby_site").findAny().isEmpty()) {
      return "no-primary";
    }
    if (set(current, "paused").findAny().isPresent()) {
      return "paused";
    }
    return set(current, "redundant").findAny().isPresent() ? "redundant" : "not-redundant";
  }

  private static Stream<Flag> set(List<Flag> flags, String name) {
    return flags.stream().filter(flag -> flag.isSet() && flag.name().equals(name));
  }
}
