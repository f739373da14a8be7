package dev.regent.simulation.scenario;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Builds the text of a step or an expectation, as a scenario file has it. */
final class Sentences {
  private Sentences() {}

  /**
   * Returns a form such as {@code cut NODE -> NODE} with its placeholders, the words in capitals,
   * replaced by the given values in order.
   */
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
