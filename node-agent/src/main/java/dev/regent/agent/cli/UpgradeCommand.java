package dev.regent.agent.cli;

import dev.regent.controller.http.BuildVersion;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code regent upgrade --check}: which node of the cell takes this program's release next. */
final class UpgradeCommand extends ParsedCommand {
  private static final Option CHECK =
      Option.flag("--check", "says how far the cell is, and what to do next; changes nothing");

  /** Stands for a release that does not say which it is. */
  private static final String OLD = "an older one";

  UpgradeCommand() {
    super(
        new Syntax(
            "upgrade",
            """
            Says in which order the nodes take the release of this program: witnesses, standbys, and
            the primary last, by a switchover. So run it where the new package is installed. On each
            node, install the package, then do what stands there.
            Exit code 0: the next one can be taken now, or all are done; 1: something is in the
            way.\
            """,
            List.of(CHECK, Shared.JSON, Shared.YAML, Shared.CELL, Shared.URL, Shared.CONFIG)),
        "which node is to take this release next, and what is in the way");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    if (!arguments.has(CHECK.name())) {
      return usageError(
          "say --check; packages are installed by apt or dpkg, node by node", terminal);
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
            "regent upgrade: %s has no majority, so no node can be spared: %s"
                .formatted(status.shown("name"), status.shown("quorumReason")));
    return ExitCodes.NO_ANSWER;
  }

  /** Those that were named, by which the cell is reached from here, and all that it has. */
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
