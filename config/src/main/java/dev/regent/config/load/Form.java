package dev.regent.config.load;

import dev.regent.protocol.Invariants.InvariantViolation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The syntax of one kind of value.
 *
 * @param allowed describes the accepted values in an error message
 * @param placeholder replaces an unusable value, so that reading can continue and find the other
 *     problems. It never reaches {@link LoadResult.Loaded}.
 */
record Form<T>(String allowed, T placeholder, Function<String, Optional<T>> parser) {
  Optional<T> parse(String text) {
    return parser.apply(text);
  }

  /** Returns the form of a text that must satisfy a predicate. */
  static Form<String> text(String allowed, String placeholder, Predicate<String> look) {
    return new Form<>(allowed, placeholder, text -> Optional.of(text).filter(look));
  }

  /** Returns the form of a value whose constructor validates it. */
  static <T> Form<T> checked(String allowed, T placeholder, Function<String, T> create) {
    return new Form<>(
        allowed,
        placeholder,
        text -> {
          try {
            return Optional.of(create.apply(text));
          } catch (InvariantViolation e) {
            return Optional.empty();
          }
        });
  }

  /** Returns the form of an enum, whose constants are written in lowercase with hyphens. */
  static <E extends Enum<E>> Form<E> word(List<E> constants) {
    return new Form<>(
        constants.stream().map(Form::word).collect(Collectors.joining(", ")),
        constants.getFirst(),
        text -> constants.stream().filter(constant -> word(constant).equals(text)).findFirst());
  }

  static <E extends Enum<E>> Form<E> word(E[] constants) {
    return word(Arrays.asList(constants));
  }

  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
