package dev.regent.agent.cli;

import dev.regent.config.load.LoadResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The options that every command which asks nodes has. */
final class Shared {
  /** Where a node's configuration is, unless the environment names another place. */
  static final String USUAL = "/etc/regent/node.conf";

  static final String USUAL_ELSEWHERE = "REGENT_CONFIG";

  static final Option URL =
      Option.values(
          "--url",
          "URL,...",
          "nodes to ask, as http://10.0.0.1:7480; default: REGENT_URL, a demo that runs here, the"
              + " usual configuration");
  static final Option CONFIG =
      Option.value(
          "--config",
          "FILE",
          "a node's configuration: asks the nodes that it names; default: " + USUAL);
  static final Option DATABASE =
      Option.value("--database", "NAME", "the database; default: the only one");
  static final Option JSON = Option.flag("--json", "prints JSON");
  static final Option YAML = Option.flag("--yaml", "prints the same as YAML");
  static final Option CELL =
      Option.value("--cell", "NAME", "one of those in ~/.config/regent/" + Contexts.FILE);

  /** For a command that speaks to people only. */
  static final List<Option> REACHING = List.of(DATABASE, CELL, URL, CONFIG);

  private Shared() {}

  /** The configuration of the node that this machine is, when it is one. */
  static Optional<Path> usualConfiguration(Terminal terminal) {
    String file = terminal.environment().getOrDefault(USUAL_ELSEWHERE, USUAL);
    return Optional.of(terminal.directory().resolve(file)).filter(Files::exists);
  }

  /** A command's own options, then the shared ones. */
  static List<Option> with(Option... own) {
    return Stream.concat(Stream.of(own), Stream.of(DATABASE, JSON, YAML, CELL, URL, CONFIG))
        .toList();
  }

  /** Describes a configuration file that cannot be used, with one problem on each further line. */
  static String invalid(Path file, LoadResult.Invalid invalid) {
    return "cannot use %s:\n%s".formatted(file, invalid.message());
  }

  /** Reports a mistake in the command line and returns its exit code. */
  static int usageError(String command, String message, Terminal terminal) {
    terminal
        .err()
        .printf("regent %s: %s%nFor usage, see regent help %s.%n", command, message, command);
    return ExitCodes.USAGE;
  }
}
