package dev.regent.agent.cli;

import com.typesafe.config.ConfigException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code regent clusters}. It contacts all clusters at once, so a dead one delays no other. */
final class CellsCommand extends ParsedCommand {
  CellsCommand() {
    super(
        new Syntax(
                "clusters",
                """
                Show one line for each database of the clusters that are defined in
                ~/.config/regent/clusters.conf. The command exits with 3 if a cluster does not
                answer or has no quorum.
                """,
                List.of())
            .withExamples("regent clusters"),
        "Show the state of all your clusters");
  }

  /** A cluster's response, or the reasons why there is none. */
  private record Seen(String cluster, Optional<Nodes.Read> list, List<String> failures) {}

  @Override
  int run(Arguments arguments, Terminal terminal) {
    try {
      return show(ask(Contexts.read(terminal), terminal), terminal);
    } catch (ConfigException wrong) {
      return usageError(String.valueOf(wrong.getMessage()), terminal);
    }
  }

  private static List<Seen> ask(Map<String, Contexts.Context> cells, Terminal terminal) {
    List<CompletableFuture<Seen>> asked =
        cells.entrySet().stream()
            .map(cell ->
                CompletableFuture.supplyAsync(
                    () -> ask(cell.getKey(), cell.getValue(), terminal),
                    Thread::startVirtualThread))
            .toList();
    return asked.stream().map(CompletableFuture::join).toList();
  }

  private static Seen ask(String name, Contexts.Context cell, Terminal terminal) {
    return switch (Addresses.of(name, cell, terminal)) {
      case Addresses.Found.Bad bad -> new Seen(name, Optional.empty(), List.of(bad.message()));
      case Addresses.Found.Good good -> {
        Nodes nodes = new Nodes(good.http(), good.nodes());
        yield new Seen(name, nodes.read(Nodes.BASE), nodes.failures());
      }
    };
  }

  private static int show(List<Seen> cells, Terminal terminal) {
    Table table = Table.withHeader("CLUSTER", "DATABASE", "PHASE", "PRIMARY", "REDUNDANT");
    for (Seen seen : cells) {
      if (seen.list().isEmpty()) {
        table.row(seen.cluster(), "-", "no answer", "-", "-");
        seen.failures().forEach(why -> terminal.err().println(seen.cluster() + ": " + why));
        continue;
      }
      for (Json one : seen.list().get().json().objects("databases")) {
        boolean known = one.is("quorum");
        table.row(
            seen.cluster(),
            one.shown("name"),
            known ? one.shown("phase") : "no quorum",
            known ? one.shown("primary") : "-",
            one.is("redundant") ? "yes" : "no");
      }
    }
    terminal.print(table.lines());
    return cells.stream().allMatch(seen -> seen.list().filter(Nodes.Read::quorum).isPresent())
        ? ExitCodes.OK
        : ExitCodes.NO_ANSWER;
  }
}
