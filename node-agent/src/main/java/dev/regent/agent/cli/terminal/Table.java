package dev.regent.agent.cli.terminal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Text in aligned columns. */
public final class Table {
  private static final int GAP = 2;

  private final List<List<Styled>> rows = new ArrayList<>();

  private Table() {}

  public static Table withoutHeader() {
    return new Table();
  }

  public static Table withHeader(String... titles) {
    Table table = new Table();
    table.row(Stream.of(titles).map(title -> new Styled(title, Colour.DIM)).toList());
    return table;
  }

  public void row(String... cells) {
    row(Stream.of(cells).map(Styled::plain).toList());
  }

  /** Adds a row. Only its last cell may continue on further lines. */
  public void row(List<Styled> cells) {
    List<Styled> row = new ArrayList<>(cells);
    for (int i = 0; i < row.size() - 1; i++) {
      row.set(i, new Styled(Printable.line(row.get(i).text()), row.get(i).ink()));
    }
    rows.add(row);
  }

  /** Removes the named columns, in this order, until no line is wider than {@code width}. */
  public Table within(int width, String... titles) {
    for (String title : titles) {
      if (text(false).lines().allMatch(line -> line.length() <= width)) {
        break;
      }
      int column = rows.getFirst().indexOf(new Styled(title, Colour.DIM));
      rows.forEach(row -> row.remove(column));
    }
    return this;
  }

  /** Returns all rows, each with its line feed. */
  public String text(boolean colour) {
    return lines().render(colour);
  }

  public Text lines() {
    Map<Integer, Integer> widths = new HashMap<>();
    for (List<Styled> row : rows) {
      for (int i = 0; i < row.size() - 1; i++) {
        widths.merge(i, row.get(i).text().length(), Math::max);
      }
    }
    Text text = new Text();
    for (List<Styled> row : rows) {
      List<Styled> pieces = new ArrayList<>();
      for (int i = 0; i < row.size(); i++) {
        pieces.add(row.get(i));
        int padding = widths.getOrDefault(i, 0) - row.get(i).text().length() + GAP;
        pieces.add(Styled.plain(" ".repeat(Math.max(0, padding))));
      }
      text.line(pieces.toArray(Styled[]::new));
    }
    return text;
  }
}
