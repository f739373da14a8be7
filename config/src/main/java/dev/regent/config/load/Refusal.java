package dev.regent.config.load;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigOriginFactory;

/**
 * Thrown when a file is refused as a whole. The exception is unchecked because it passes through
 * the HOCON parser.
 */
final class Refusal extends ConfigException {
  private static final long serialVersionUID = 1L;

  Refusal(SourceLine place, String reason) {
    super(ConfigOriginFactory.newSimple(place.file()).withLineNumber(place.line()), reason, null);
  }
}
