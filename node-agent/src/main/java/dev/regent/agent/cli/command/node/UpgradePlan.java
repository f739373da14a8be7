package dev.regent.agent.cli.command.node;

import dev.regent.agent.cli.client.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The order of a rolling upgrade: witnesses, then standbys, then primaries, which switch over
 * first. Writes therefore stop only during a switchover.
 *
 * @param release that all are to run
 * @param nodes in the order in which they are taken
 * @param inTheWay why the next one is not to be taken now, as sentences; none: it can be
 */
record UpgradePlan(String release, List<Node> nodes, List<String> inTheWay) {
  /** The warning of a guard that is not as its daemon would start it. */
  private static final String GUARD = "guard";

  /** What a node is at the moment, in the order in which they are taken. */
  enum Role {
    WITNESS,
    STANDBY,
    PRIMARY
  }

  /** What is to be done next on a node. */
  enum Step {
    /** Nothing: daemon and guard run the release. */
    DONE,
    RESTART,
    /** Then it is a standby, and to be restarted. */
    SWITCHOVER
  }

  /**
   * One machine.
   *
   * @param release that its daemon runs; empty when that is not known
   * @param primaryOf databases
   */
  record Node(
      String name, Role role, Optional<String> release, Step step, List<String> primaryOf) {}

  /**
   * The plan as things are.
   *
   * @param statuses of all databases
   * @param releases of the nodes that said theirs
   */
  static UpgradePlan of(String release, List<JsonObject> statuses, Map<String, String> releases) {
    SortedSet<String> names = new TreeSet<>();
    statuses.forEach(
        status -> status.objects("nodes").forEach(node -> names.add(node.shown("node"))));
    List<Node> nodes =
        names.stream()
            .map(name -> node(name, release, statuses, Optional.ofNullable(releases.get(name))))
            .sorted(Comparator.comparing(Node::role).thenComparing(Node::name))
            .toList();
    List<String> inTheWay = new ArrayList<>();
    statuses.forEach(status ->
        obstacles(status).forEach(why -> inTheWay.add(status.shown("name") + ": " + why)));
    nodes.stream()
        .filter(node -> node.release().isEmpty())
        .forEach(node -> inTheWay.add("%s has not reported its release".formatted(node.name())));
    return new UpgradePlan(release, nodes, List.copyOf(inTheWay));
  }

  private static Node node(
      String name, String release, List<JsonObject> statuses, Optional<String> runs) {
    List<String> primaryOf =
        statuses.stream()
            .filter(status -> status.shown("primary").equals(name))
            .map(status -> status.shown("name"))
            .toList();
    List<JsonObject> views =
        statuses.stream()
            .flatMap(status -> status.objects("nodes").stream())
            .filter(node -> node.shown("node").equals(name))
            .toList();
    boolean witness = views.stream().allMatch(node -> node.shown("role").equals("witness"));
    boolean oldGuard =
        views.stream()
            .flatMap(node -> node.objects("warnings").stream())
            .anyMatch(warning -> warning.shown("code").equals(GUARD));
    Role role = witness ? Role.WITNESS : primaryOf.isEmpty() ? Role.STANDBY : Role.PRIMARY;
    Step step = role == Role.PRIMARY ? Step.SWITCHOVER : Step.RESTART;
    boolean done = runs.equals(Optional.of(release)) && !oldGuard;
    return new Node(name, role, runs, done ? Step.DONE : step, primaryOf);
  }

  /** Whoever takes a node away needs all others, and nothing else under way. */
  private static List<String> obstacles(JsonObject status) {
    if (status.is("paused")) {
      return List.of("the cluster is paused; run regent resume first");
    }
    List<String> obstacles = new ArrayList<>(status.texts("notRedundantBecause"));
    obstacles.addAll(status.texts("plannedChangesWaitFor"));
    for (JsonObject node : status.objects("nodes")) {
      node.text("task")
          .ifPresent(
              task -> obstacles.add("%s of %s is in progress".formatted(task, node.shown("node"))));
    }
    status
        .object("sync")
        .flatMap(sync -> sync.text("orderedMode"))
        .ifPresent(mode -> obstacles.add("mode %s is not in effect yet".formatted(mode)));
    return obstacles;
  }

  /** The one to take now, or as soon as nothing is in the way; empty when all are done. */
  Optional<Node> next() {
    return nodes.stream().filter(node -> node.step() != Step.DONE).findFirst();
  }
}
