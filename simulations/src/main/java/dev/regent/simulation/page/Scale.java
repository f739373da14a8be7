package dev.regent.simulation.page;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The time axis that all panels of a page share. Positions are percentages of its width, so that
 * the browser can scale it freely.
 *
 * @param end the time at its right end, in virtual nanoseconds
 */
record Scale(long end) {
  private static final long[] STEPS = {1, 2, 5, 10, 15, 20, 30, 60, 120, 300, 600, 1_200, 3_600};
  private static final int MOST_TICKS = 13;
  private static final double SECOND = 1e9;

  Scale {
    end = Math.max(1, end);
  }

  double percent(long at) {
    return Math.clamp(100.0 * at / end, 0.0, 100.0);
  }

  /** Returns the position of a time as a CSS property. */
  String left(long at) {
    return "left:" + number(percent(at)) + "%";
  }

  /** Returns the position and width of a period as CSS properties. */
  String span(long from, long to) {
    return left(from) + ";width:" + number(percent(to) - percent(from)) + "%";
  }

  /** Returns the labeled times, which are evenly spaced whole seconds. */
  List<Long> ticks() {
    long step = step();
    List<Long> ticks = new ArrayList<>();
    for (long at = 0; at <= end; at += step) {
      ticks.add(at);
    }
    return ticks;
  }

  private long step() {
    for (long seconds : STEPS) {
      if (end / (seconds * SECOND) < MOST_TICKS) {
        return (long) (seconds * SECOND);
      }
    }
    long hours = (long) Math.ceil(end / (3_600 * SECOND * MOST_TICKS));
    return (long) (hours * 3_600 * SECOND);
  }

  /** Formats nanoseconds as seconds with three decimals. */
  static String seconds(long nanos) {
    return String.format(Locale.ROOT, "%.3f", nanos / SECOND);
  }

  /** Formats a number with at most three decimals. */
  static String number(double value) {
    String text = String.format(Locale.ROOT, "%.3f", value);
    return text.contains(".") ? text.replaceAll("0+$", "").replaceAll("\\.$", "") : text;
  }
}
