package dev.regent.simulation.bench.loaded;

import dev.regent.simulation.bench.contender.Product;
import dev.regent.simulation.bench.loaded.LoadedRound.Figures;
import dev.regent.simulation.bench.report.PageTemplate;
import dev.regent.simulation.bench.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The manual's page {@code loaded.md}. Its fields are those of {@code loaded.json}. */
public record LoadedPage(
    SortedMap<String, String> machine,
    SortedMap<String, String> versions,
    LoadedPlan plan,
    List<LoadedRound> rounds) {
  private static final String NOT_MEASURED = "not measured";

  public LoadedPage {
    rounds = List.copyOf(rounds);
  }

  /** Returns the page with these results added. Each is the result of one fault on one system. */
  public LoadedPage with(List<LoadedRound> more) {
    List<LoadedRound> all = new ArrayList<>(rounds);
    all.addAll(more);
    return new LoadedPage(machine, versions, plan, all);
  }

  public String markdown() {
    Map<String, String> values = PageTemplate.conditions(machine, versions);
    values.put("scale", Integer.toString(plan.scale()));
    values.put("seconds", Integer.toString(plan.seconds()));
    values.put("switchover", table(LoadedFault.SWITCHOVER));
    values.put("lost", table(LoadedFault.MACHINE_LOST));
    values.put("problems", problems());
    return PageTemplate.fill("loaded.md", values);
  }

  private String table(LoadedFault fault) {
    Table table = new Table(figures(Product.REGENT, fault), figures(Product.PATRONI, fault));
    List<String> rows = new ArrayList<>();
    rows.add("| Figure | Regent | Patroni | Ratio |\n|---|---|---|---|");
    rows.add(table.row("Client outage, in seconds", Figures::outageMs, Spread::text));
    rows.add(
        table.row(
            "From the fault until redundant, in seconds", Figures::redundantMs, Spread::text));
    if (fault == LoadedFault.MACHINE_LOST) {
      rows.add(
          table.row(
              "From the machine's start until redundant, in seconds",
              Figures::rejoinMs,
              Spread::text));
    }
    rows.add(
        table.row(
            "Transactions per second before the fault", Figures::tpsBefore, LoadedPage::count));
    rows.add(
        table.row("Transactions per second after the fault", Figures::tpsAfter, LoadedPage::count));
    rows.add(table.share("Runs with a rewind", Rejoining.REWOUND));
    rows.add(table.share("Runs with a new copy", Rejoining.COPIED));
    return String.join("\n", rows);
  }

  private List<Figures> figures(Product system, LoadedFault fault) {
    return rounds.stream()
        .filter(round -> round.system() == system && round.fault() == fault)
        .flatMap(round -> round.figures().stream())
        .toList();
  }

  private static String count(Spread spread) {
    return spread.min() == spread.max()
        ? Long.toString(spread.median())
        : "%d (%d–%d)".formatted(spread.median(), spread.min(), spread.max());
  }

  private String problems() {
    List<LoadedRound> failed = rounds.stream().filter(it -> !it.problems().isEmpty()).toList();
    return failed.isEmpty()
        ? "Every run ended in a redundant cluster. None lost an acknowledged row or had two"
            + " writable servers."
        : failed.stream()
            .map(round -> "- " + round.line().replace('\n', ' '))
            .collect(Collectors.joining("\n", "These runs had problems:\n\n", ""));
  }

  private record Table(List<Figures> regent, List<Figures> patroni) {
    String row(String title, Function<Figures, Long> figure, Function<Spread, String> text) {
      Optional<Spread> ours = Spread.of(regent.stream().map(figure).toList());
      Optional<Spread> theirs = Spread.of(patroni.stream().map(figure).toList());
      String ratio =
          ours.isPresent() && theirs.isPresent() && theirs.get().median() > 0
              ? String.format(
                  Locale.ROOT, "%.2f", (double) ours.get().median() / theirs.get().median())
              : "";
      return "| %s | %s | %s | %s |"
          .formatted(
              title,
              ours.map(text).orElse(NOT_MEASURED),
              theirs.map(text).orElse(NOT_MEASURED),
              ratio);
    }

    String share(String title, Rejoining way) {
      return "| %s | %s | %s | |".formatted(title, share(regent, way), share(patroni, way));
    }

    private static String share(List<Figures> all, Rejoining way) {
      long count = all.stream().filter(figures -> figures.rejoining() == way).count();
      return all.isEmpty() ? NOT_MEASURED : "%d of %d".formatted(count, all.size());
    }
  }
}
