package dev.regent.simulation.bench.speed;

import dev.regent.simulation.bench.report.PageTemplate;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The manual's page {@code speed.md}. Its fields are those of {@code speed.json}. */
public record SpeedPage(
    SortedMap<String, String> machine,
    SortedMap<String, String> versions,
    SortedMap<Figure, SortedMap<Column, List<Double>>> results) {
  public void add(Figure figure, Column column, double value) {
    results
        .computeIfAbsent(figure, _ -> new TreeMap<>())
        .computeIfAbsent(column, _ -> new ArrayList<>())
        .add(Math.round(value * 1000) / 1000.0);
  }

  public String markdown() {
    Map<String, String> values = PageTemplate.conditions(machine, versions);
    values.put("runs", Integer.toString(sorted(Figure.SWITCHOVER, Column.CURRENT).size()));
    values.put(
        "outages",
        rows(
            EnumSet.range(Figure.SWITCHOVER, Figure.RESTART),
            List.of(Column.PLAIN, Column.PATRONI)));
    values.put(
        "usage", rows(EnumSet.range(Figure.CPU, Figure.ANONYMOUS_MEMORY), List.of(Column.PATRONI)));
    return PageTemplate.fill("speed.md", values);
  }

  public Optional<Double> median(Figure figure, Column column) {
    List<Double> all = sorted(figure, column);
    return all.isEmpty()
        ? Optional.empty()
        : Optional.of((all.get((all.size() - 1) / 2) + all.get(all.size() / 2)) / 2);
  }

  private List<Double> sorted(Figure figure, Column column) {
    return results.getOrDefault(figure, new TreeMap<>()).getOrDefault(column, List.of()).stream()
        .sorted()
        .toList();
  }

  private String rows(Set<Figure> figures, List<Column> references) {
    List<String> rows = new ArrayList<>();
    for (Figure figure : figures) {
      List<String> cells =
          new ArrayList<>(
              List.of(
                  figure.title(),
                  cell(figure, Column.CURRENT),
                  cell(figure, Column.PREVIOUS),
                  ratio(figure)));
      references.forEach(column -> cells.add(cell(figure, column)));
      rows.add("| " + String.join(" | ", cells) + " |");
    }
    return String.join("\n", rows);
  }

  private String cell(Figure figure, Column column) {
    List<Double> all = sorted(figure, column);
    return median(figure, column)
        .map(median ->
            "%s (%s–%s)"
                .formatted(
                    figure.text(median), figure.text(all.getFirst()), figure.text(all.getLast())))
        .orElse("not measured");
  }

  private String ratio(Figure figure) {
    return median(figure, Column.CURRENT)
        .flatMap(now -> median(figure, Column.PREVIOUS).map(before -> now / before))
        .map(ratio -> String.format(Locale.ROOT, "%.2f", ratio))
        .orElse("");
  }
}
