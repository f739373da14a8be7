package dev.regent.simulation.page;

import java.util.ArrayList;
import java.util.List;

/** Arranges faults in rows, adding a row only when a fault would cover another's label. */
final class TroubleRows {
  /**
   * The percentage of the axis that one letter takes on a narrow screen, where the axis scrolls.
   */
  private static final double LETTER = 0.9;

  private static final double GAP = 1.2;
  private static final double ALL = 100;

  private final List<List<Trouble>> rows = new ArrayList<>();
  private final List<Double> ends = new ArrayList<>();
  private final Scale scale;

  private TroubleRows(Scale scale) {
    this.scale = scale;
  }

  static List<List<Trouble>> of(List<Trouble> troubles, Scale scale) {
    TroubleRows rows = new TroubleRows(scale);
    troubles.forEach(rows::add);
    return rows.rows;
  }

  /** Returns whether the label must precede the fault's start, as it would not fit after it. */
  static boolean isLate(Trouble trouble, Scale scale) {
    return scale.percent(trouble.from()) + words(trouble) > ALL;
  }

  private static double words(Trouble trouble) {
    return trouble.text().length() * LETTER;
  }

  private void add(Trouble trouble) {
    double from = scale.percent(trouble.from());
    boolean isLate = isLate(trouble, scale);
    double begin = isLate ? from - words(trouble) : from;
    double end = Math.max(scale.percent(trouble.to()), isLate ? from : from + words(trouble));
    int row = 0;
    while (row < rows.size() && ends.get(row) > begin) {
      row++;
    }
    if (row == rows.size()) {
      rows.add(new ArrayList<>());
      ends.add(0.0);
    }
    rows.get(row).add(trouble);
    ends.set(row, end + GAP);
  }
}
