package dev.regent.agent.cli;

import dev.regent.controller.http.BuildVersion;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code regent upgrade --check}: shows which node to upgrade next. */
final class UpgradeCommand extends ParsedCommand {
  private static final Option CHECK =
      Option.flag(
          "--check", "Report the progress and the next step, and change nothing. Required.");

  /** Stands for a release that does not say which it is. */
  private static final String OLD = "an older one";

  UpgradeCommand() {
    super(
        new Syntax(
                "upgrade",
                """
                Show the release that each node runs and the order in which to upgrade the nodes:
                witnesses, then standbys, and the primary last, after a switchover. The target is
                the release of this command, so run it on a machine that has the new package. On
                each node, install the package and then run the commands shown.

                The command exits with 0 if the next node can be upgraded now or all nodes are
                done, and with 1 if you must wait.
                """,
                List.of(CHECK, Shared.JSON, Shared.YAML, Shared.CLUSTER, Shared.URL, Shared.CONFIG))
            .withExamples("regent upgrade --check"),
        "Show which node to upgrade next");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    if (!arguments.has(CHECK.name())) {
      return usageError(
          "--check is required; install the packages yourself with apt or dpkg, one node at a time",
          terminal);
    }
    return switch (Addresses.of(arguments, terminal)) {
      case Addresses.Found.Bad bad -> usageError(bad.message(), terminal);
      case Addresses.Found.Good good -> check(good, arguments, terminal);
    };
  }

  private int check(Addresses.Found.Good named, Arguments arguments, Terminal terminal) {
    Nodes asked = new Nodes(named.http(), named.nodes());
    Optional<Json> list = asked.read(Nodes.BASE).map(Nodes.Read::json);
    if (list.isEmpty()) {
      return noAnswer(asked.failures(), terminal);
    }
    Nodes all = new Nodes(named.http(), all(named, list.get()));
    List<Json> statuses = new ArrayList<>();
    for (Json database : list.get().objects("databases")) {
      Optional<Nodes.Read> status = all.read(new Choice.Made.One(database.shown("name")).path());
      if (status.isEmpty()) {
        return noAnswer(all.failures(), terminal);
      }
      if (!status.get().quorum()) {
        return noMajority(status.get().json(), terminal);
      }
      statuses.add(status.get().json());
    }
    UpgradePlan plan = UpgradePlan.of(BuildVersion.text(), statuses, releases(all));
    UpgradeText text = new UpgradeText(plan);
    if (arguments.has(Shared.JSON.name())) {
      terminal.printJson(text.json());
    } else {
      terminal.print(text.text());
    }
    return plan.inTheWay().isEmpty() ? ExitCodes.OK : ExitCodes.FAILED;
  }

  private static int noMajority(Json status, Terminal terminal) {
    terminal
        .err()
        .println(
            "regent upgrade: %s has no majority, so no node can be upgraded now: %s"
                .formatted(status.shown("name"), status.shown("quorumReason")));
    return ExitCodes.NO_ANSWER;
  }

  /** Those that were named, followed by the other nodes that the cluster lists. */
  private static List<URI> all(Addresses.Found.Good named, Json list) {
    Stream<URI> told =
        list.object("nodes").stream()
            .flatMap(nodes -> nodes.fields().values().stream())
            .flatMap(url -> Addresses.node(url.toString()).stream())
            .filter(named.http()::reaches);
    return Stream.concat(named.nodes().stream(), told).distinct().toList();
  }

  /** By the names of the nodes that answer. */
  private static Map<String, String> releases(Nodes all) {
    Map<String, String> releases = new TreeMap<>();
    for (Nodes.Read read : all.readAll(Nodes.BASE)) {
      releases.put(read.json().shown("answeredBy"), read.json().text("version").orElse(OLD));
    }
    return releases;
  }
}
