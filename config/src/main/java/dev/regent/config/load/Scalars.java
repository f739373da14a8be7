package dev.regent.config.load;

import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.util.Optional;

/** Converts HOCON values back to the text that was written in the file. */
final class Scalars {
  private Scalars() {}

  /** Returns the text of a single value. A number keeps the digits that were written. */
  static Optional<String> text(ConfigValue value) {
    return switch (value.valueType()) {
      case STRING, NUMBER, BOOLEAN -> Optional.of(value.atKey("it").getString("it"));
      case OBJECT, LIST, NULL -> Optional.empty();
    };
  }

  /**
   * Returns the value for an error message, or nothing for a section, a PostgreSQL setting or a
   * possible secret.
   */
  static Optional<String> shown(String key, ConfigValue value) {
    if (key.contains("].settings.")) {
      return Optional.empty();
    }
    return switch (value.valueType()) {
      case STRING, NUMBER, BOOLEAN -> text(value).flatMap(text -> Secrets.shown(key, text));
      case LIST, NULL -> Secrets.shown(key, plain(value));
      case OBJECT -> Optional.empty();
    };
  }

  private static String plain(ConfigValue value) {
    return value.render(ConfigRenderOptions.concise()).replace("\"", "").replace(",", ", ");
  }

  /** Describes why a value does not have the expected form. */
  static String whyNot(ConfigValue value) {
    return switch (value.valueType()) {
      case STRING, NUMBER, BOOLEAN -> "not valid";
      case OBJECT -> "a section instead of a value";
      case LIST -> "a list instead of a value";
      case NULL -> "null instead of a value";
    };
  }
}
