package dev.regent.agent.cli;

import com.typesafe.config.ConfigException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** {@code regent cells}: all are asked at once, so a dead one holds up no other. */
final class CellsCommand extends ParsedCommand {
  CellsCommand() {
    super(
        new Syntax(
            "cells",
            "Shows each database of the cells in ~/.config/regent/%s.".formatted(Contexts.FILE),
            List.of()),
        "all databases of all your cells, a line each");
  }

  /** What a cell said, or why it said nothing. */
  private record Seen(String cell, Optional<Nodes.Read> list, List<String> failures) {}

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
    Table table = Table.withHeader("CELL", "DATABASE", "PHASE", "PRIMARY", "REDUNDANT");
    for (Seen seen : cells) {
      if (seen.list().isEmpty()) {
        table.row(seen.cell(), "-", "no answer", "-", "-");
        seen.failures().forEach(why -> terminal.err().println(seen.cell() + ": " + why));
        continue;
      }
      for (Json one : seen.list().get().json().objects("databases")) {
        boolean known = one.is("quorum");
        table.row(
            seen.cell(),
            one.shown("name"),
            known ? one.shown("phase") : "no majority",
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
