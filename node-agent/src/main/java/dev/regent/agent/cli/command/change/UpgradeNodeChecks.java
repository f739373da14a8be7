package dev.regent.agent.cli.command.change;

import dev.regent.agent.cli.client.ClusterClient;
import dev.regent.agent.cli.client.JsonBuilder;
import dev.regent.agent.cli.client.JsonObject;
import dev.regent.agent.cli.client.NodeReply;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Has every data node check or prepare an upgrade of PostgreSQL, and collects their answers. */
final class UpgradeNodeChecks {
  private final OutcomeReporter outcome;
  private final String path;
  private final int to;
  private final Optional<String> binaries;
  private final boolean isOnline;
  private final String id = UUID.randomUUID().toString();

  /** The data nodes that answer, the primary first. */
  private final SequencedMap<String, ClusterClient> nodes = new LinkedHashMap<>();

  private final List<String> obstacles = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private Optional<JsonObject> primary = Optional.empty();

  UpgradeNodeChecks(UpgradeWatch watch, int to) {
    this.outcome = watch.outcome();
    this.path = watch.path();
    this.to = to;
    this.binaries = watch.request().arguments().value(UpgradePostgresCommand.BINARIES.name());
    this.isOnline = watch.has(UpgradePostgresCommand.ONLINE);
  }

  List<String> obstacles() {
    return obstacles;
  }

  List<String> notes() {
    return notes;
  }

  /** Returns a field of the primary's last answer. */
  Optional<String> ofPrimary(String field) {
    return primary.flatMap(answer -> answer.text(field));
  }

  /**
   * Checks the standbys, and then the primary, which takes longest because it rehearses the
   * upgrade.
   */
  void check(JsonObject status) {
    find(status);
    Map<String, JsonObject> answers = new TreeMap<>();
    for (String node : nodes.sequencedKeySet().reversed()) {
      boolean isPrimary = node.equals(status.shown("primary"));
      outcome.step(
          "check",
          "checking " + node + (isPrimary ? ", and rehearsing on a copy of the schema" : ""));
      Optional<JsonObject> answer = ask(node, "check", Optional.empty());
      answer.ifPresent(
          found -> found.texts("notes").forEach(note -> notes.add(node + ": " + note)));
      answer
          .filter(found -> found.texts("obstacles").isEmpty())
          .ifPresent(found -> answers.put(node, found));
      primary = isPrimary ? answer : primary;
    }
    if (answers.values().stream().map(answer -> answer.is("checksums")).distinct().count() > 1) {
      obstacles.add(
          "data checksums are enabled on only some of the data nodes; run regent reinit for the"
              + " standbys that differ from the primary");
    }
  }

  /**
   * Has each node make its copy ready for the switch of an online upgrade. The copy is the node's
   * second server, which runs the other major version. The primary comes first, because comparing
   * all its rows takes long, and earlier checks of the standbys could be out of date by then.
   */
  void checkCopies(JsonObject status) {
    find(status);
    for (String node : nodes.keySet()) {
      boolean isPrimary = node.equals(status.shown("primary"));
      outcome.step(
          "check",
          "checking the copy on "
              + node
              + (isPrimary ? ", which takes long for a large database" : ""));
      ask(node, "switch", Optional.empty());
    }
  }

  private void find(JsonObject status) {
    ClusterClient all = outcome.request().nodes().withoutWitnesses();
    Map<String, URI> addresses = new HashMap<>();
    all.readAll(path).forEach(read -> addresses.put(read.json().shown("answeredBy"), read.node()));
    status.objects("nodes").stream()
        .filter(node -> !node.shown("role").equals("witness"))
        .map(node -> node.shown("node"))
        .sorted(Comparator.comparing(node -> !node.equals(status.shown("primary"))))
        .forEach(node ->
            Optional.ofNullable(addresses.get(node))
                .ifPresentOrElse(
                    address -> nodes.put(node, all.only(address)),
                    () ->
                        obstacles.add(
                            node
                                + " was not reached; start its daemon,"
                                + " or name all nodes with --url or --config")));
  }

  /**
   * Prepares the primary and then the standbys, and returns the system identifier that the upgraded
   * database cluster will have. If a node fails, the preparations so far are undone and nothing is
   * returned.
   */
  Optional<String> prepare() {
    Optional<String> systemId = Optional.empty();
    for (String node : nodes.keySet()) {
      outcome.step("prepare", "preparing " + node);
      Optional<String> prepared =
          ask(node, "prepare", systemId).flatMap(answer -> answer.text("systemId"));
      if (prepared.isEmpty()) {
        systemId.ifPresent(this::cancel);
        return Optional.empty();
      }
      systemId = prepared;
    }
    return systemId;
  }

  void cancel(String systemId) {
    nodes.keySet().forEach(node -> ask(node, "cancel", Optional.of(systemId)));
  }

  /**
   * Repeats the request until the node has finished the step. The loop needs no pause, because the
   * node itself waits before it answers.
   */
  private Optional<JsonObject> ask(String node, String step, Optional<String> systemId) {
    JsonBuilder body = new JsonBuilder().text("id", id).text("step", step).number("to", to);
    binaries.ifPresent(directory -> body.text("binDirectory", directory));
    if (isOnline) {
      body.flag("online", true);
    }
    systemId.ifPresent(digits -> body.text("systemId", digits));
    while (true) {
      Optional<JsonObject> answer =
          read(
              node,
              Objects.requireNonNull(nodes.get(node)).command(path + "/upgrade-check", body.end()));
      if (answer.isEmpty() || answer.get().is("complete")) {
        answer.ifPresent(
            found -> found.texts("obstacles").forEach(text -> obstacles.add(node + ": " + text)));
        return answer;
      }
    }
  }

  private Optional<JsonObject> read(String node, NodeReply reply) {
    if (reply instanceof NodeReply.Answered answer
        && answer.code() == 200
        && JsonObject.parse(answer.body()).isPresent()) {
      return JsonObject.parse(answer.body());
    }
    obstacles.add(
        switch (reply) {
          case NodeReply.Answered answer when answer.code() == 404 ->
              node + " runs an older release of Regent; upgrade Regent there first";
          case NodeReply.Answered answer -> node + ": " + answer.message();
          case NodeReply.Silent(var _, var why) -> "%s did not answer: %s".formatted(node, why);
          case NodeReply.Unreachable(var _, var why) ->
              "%s was not reached: %s".formatted(node, why);
        });
    return Optional.empty();
  }
}
