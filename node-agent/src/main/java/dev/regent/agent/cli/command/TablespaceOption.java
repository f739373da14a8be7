package dev.regent.agent.cli.command;

import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.protocol.restore.TablespaceMap;
import java.util.List;
import java.util.Optional;

/** The option with which a restore puts tablespaces on other volumes. */
public final class TablespaceOption {
  public static final Option MAP =
      Option.values(
          "--tablespace-map",
          "NAME=DIR",
          "Restore this tablespace into a new subdirectory of DIR, which must belong to"
              + " PostgreSQL's user.");

  private TablespaceOption() {}

  /** Returns what is wrong with the option's values, if anything is. */
  public static Optional<String> problem(Arguments arguments) {
    List<String> texts = arguments.all(MAP.name());
    return TablespaceMap.parse(texts).isPresent()
        ? Optional.empty()
        : Optional.of(
            "%s must be %s; got: %s"
                .formatted(MAP.name(), TablespaceMap.ALLOWED, String.join(" ", texts)));
  }

  /**
   * Returns the mappings that the option gives. The caller must first have checked that {@link
   * #problem} finds nothing wrong with them.
   */
  public static TablespaceMap mappings(Arguments arguments) {
    return TablespaceMap.parse(arguments.all(MAP.name())).orElseThrow();
  }
}
