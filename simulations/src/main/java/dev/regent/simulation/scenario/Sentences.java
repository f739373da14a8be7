package dev.regent.simulation.scenario;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Builds the sentences of scenario files. */
final class Sentences {
  private Sentences() {}

  /** Returns the form with its placeholders replaced by the given values. */
  static String fill(String form, List<String> places) {
    Iterator<String> next = places.iterator();
    List<String> words = new ArrayList<>();
    for (String word : Template.of(form).words()) {
      boolean isPlace = word.matches("[A-Z]+");
      words.add(isPlace ? next.next() : word);
    }
    return String.join(" ", words);
  }
}
