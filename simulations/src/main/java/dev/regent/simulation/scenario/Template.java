package dev.regent.simulation.scenario;

import dev.regent.protocol.Zone;
import dev.regent.simulation.world.postgres.LongStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The form of a step or an expectation in a scenario file. It consists of literal words and of
 * placeholders in capitals.
 *
 * @param words the words, such as {@code cut NODE -> NODE}
 */
record Template(List<String> words) {
  /** The kinds of placeholders. */
  enum Place {
    NODE,
    NODES,
    TIME,
    PERCENT,
    NUMBER,
    MODE,
    PROFILE,
    ZONE,
    STEP;

    private static Optional<Place> of(String word) {
      return List.of(values()).stream().filter(place -> place.name().equals(word)).findFirst();
    }

    private boolean takes(String word, List<String> nodes) {
      return switch (this) {
        case NODE -> nodes.contains(word);
        case NODES -> word.equals("nobody") || nodes.containsAll(List.of(word.split("/")));
        case TIME -> Times.parse(word).isPresent();
        case PERCENT -> word.matches("(100|[0-9]{1,2})%?");
        case NUMBER -> word.matches("[0-9]{1,4}");
        case PROFILE -> word.matches("lan|fast|default|relaxed");
        case STEP -> Stream.of(LongStep.values()).anyMatch(step -> step.word().equals(word));
        case ZONE -> word.equals(Zone.NONE) || Zone.parse(word).isPresent();
        case MODE -> word.matches("performance|availability|protection");
      };
    }
  }

  static Template of(String text) {
    return new Template(List.of(text.split(" ")));
  }

  /** Returns the values of the placeholders in order, or empty if these words have another form. */
  Optional<List<String>> match(List<String> sentence, List<String> nodes) {
    if (sentence.size() != words.size()) {
      return Optional.empty();
    }
    List<String> found = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      String said = sentence.get(i);
      Optional<Place> place = Place.of(words.get(i));
      boolean fits = place.map(it -> it.takes(said, nodes)).orElse(words.get(i).equals(said));
      if (!fits) {
        return Optional.empty();
      }
      place.ifPresent(_ -> found.add(said));
    }
    return Optional.of(List.copyOf(found));
  }

  String text() {
    return String.join(" ", words);
  }
}
