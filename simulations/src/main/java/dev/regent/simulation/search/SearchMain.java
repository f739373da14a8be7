package dev.regent.simulation.search;

import dev.regent.simulation.search.model.Bounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Runs searches from the command line: {@code SearchMain ledger|lease|keeper|all small|large}. The
 * exit code is 1 if a violation was found. Otherwise it is 2 if a search gave up at its maximum
 * number of states, or if the number of arguments is wrong.
 */
public final class SearchMain {
  private static final int VIOLATED = 1;
  private static final int GAVE_UP = 2;

  private SearchMain() {}

  public static void main(String[] arguments) {
    if (arguments.length != 2) {
      System.err.println("usage: SearchMain ledger|lease|keeper|all small|large");
      System.exit(GAVE_UP);
    }
    int worst = 0;
    for (Bounds bounds : bounds(arguments[0], arguments[1].equals("large"))) {
      int code = search(bounds);
      worst = worst == VIOLATED || code == 0 ? worst : code;
    }
    System.exit(worst);
  }

  private static List<Bounds> bounds(String layer, boolean large) {
    List<Layer> layers =
        layer.equals("all")
            ? List.of(Layer.values())
            : List.of(Layer.valueOf(layer.toUpperCase(Locale.ROOT)));
    List<Bounds> all = new ArrayList<>();
    for (Layer each : layers) {
      all.addAll(large ? each.large() : each.small());
    }
    return all;
  }

  private static int search(Bounds bounds) {
    long began = System.nanoTime();
    SearchOutcome outcome = Search.run(bounds);
    double seconds = (System.nanoTime() - began) / 1e9;
    System.out.printf("%s%n  %s, %.1f s%n", bounds, outcome.summary(), seconds);
    outcome.trace().ifPresent(trace -> System.out.println(trace.text()));
    return outcome.trace().isPresent() ? VIOLATED : outcome.complete() ? 0 : GAVE_UP;
  }
}
