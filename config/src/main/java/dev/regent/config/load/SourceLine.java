package dev.regent.config.load;

import com.typesafe.config.ConfigOrigin;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A line of a file. */
record SourceLine(String file, int line) {
  /** The parser describes an origin as {@code FILE: LINE}; a merged value lists several of them. */
  private static final Pattern ORIGIN =
      Pattern.compile("(?s)(?:merge of (?:env variables?[^,]*,)*)?(/.*?): ([0-9]{1,9})(?:$|[-,])");

  /** Returns where a value was written, or {@code otherwise} if it came from the environment. */
  static SourceLine of(ConfigOrigin origin, SourceLine otherwise) {
    Matcher first = ORIGIN.matcher(origin.description());
    return first.lookingAt()
        ? new SourceLine(first.group(1), Integer.parseInt(first.group(2)))
        : otherwise;
  }

  /** The directory that relative paths are resolved against. */
  Path directory() {
    Path absolute = Path.of(file).toAbsolutePath().normalize();
    return Optional.ofNullable(absolute.getParent()).orElse(absolute);
  }
}
