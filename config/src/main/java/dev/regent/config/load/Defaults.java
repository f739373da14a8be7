package dev.regent.config.load;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.protocol.ProfileName;

/**
 * The defaults from reference.conf, for settings that no file sets. They are returned as a {@link
 * Section.Shape}, which pairs the keys of a section with their defaults.
 */
final class Defaults {
  /**
   * The resource with the defaults. It is not at the root of the class path, where it would be
   * merged with the reference.conf files of libraries.
   */
  static final String FILE = "dev/regent/config/reference.conf";

  /** Parsed once, because a secured daemon rereads its configuration every few seconds. */
  private static final Defaults REFERENCE =
      new Defaults(
          ConfigFactory.parseResources(Defaults.class.getClassLoader(), FILE).getConfig("regent"));

  private final Config reference;

  private Defaults(Config reference) {
    this.reference = reference;
  }

  static Defaults fromReference() {
    return REFERENCE;
  }

  Section.Shape regent() {
    return new Section.Shape(Schema.REGENT, reference);
  }

  /** Returns the shape of a section whose defaults depend on the profile. */
  Section.Shape profile(ProfileName profile, Schema schema, String section) {
    String key = "profiles.%s.%s".formatted(Form.word(profile), section);
    return new Section.Shape(schema, reference.getConfig(key));
  }

  /** Returns the shape of a list element, or of a section inside one. */
  Section.Shape element(Schema schema, String section) {
    return new Section.Shape(schema, reference.getConfig("defaults." + section));
  }

  /** Returns the shape of a section under {@code regent.node}. */
  Section.Shape node(Schema schema, String section) {
    return new Section.Shape(schema, reference.getConfig("node" + section));
  }

  /**
   * Returns the shape of a section without defaults, in which only optional keys may be missing.
   */
  static Section.Shape none(Schema schema) {
    return new Section.Shape(schema, ConfigFactory.empty());
  }
}
