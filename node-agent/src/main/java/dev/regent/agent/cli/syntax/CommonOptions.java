package dev.regent.agent.cli.syntax;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.client.ClusterDefinitions;
import dev.regent.config.load.LoadResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The options that all commands which contact nodes have in common. */
public final class CommonOptions {
  /** The default location of a node's configuration. */
  public static final String USUAL = "/etc/regent/node.conf";

  public static final String USUAL_ELSEWHERE = "REGENT_CONFIG";

  public static final Option URL =
      Option.values(
          "--url",
          "URL,...",
          "Contact these nodes, such as http://10.0.0.1:7480. The default is REGENT_URL, a demo"
              + " running in this directory, or the nodes in this machine's configuration.");
  public static final Option CONFIG =
      Option.value(
          "--config",
          "FILE",
          "Contact the nodes that this configuration file lists. The default is " + USUAL + ".");
  public static final Option DATABASE =
      Option.value(
          "--database", "NAME", "Select a database cluster. Required only if there are several.");
  public static final Option JSON = Option.flag("--json", "Print JSON.");
  public static final Option YAML = Option.flag("--yaml", "Print the same data as YAML.");
  public static final Option CLUSTER =
      Option.value(
          "--cluster",
          "NAME",
          "Contact a cluster that is defined in ~/.config/regent/" + ClusterDefinitions.FILE + ".");

  /** The options of a command that contacts nodes and has no JSON output. */
  public static final List<Option> REACHING = List.of(DATABASE, CLUSTER, URL, CONFIG);

  private CommonOptions() {}

  /** Returns this machine's node configuration, if it has one. */
  public static Optional<Path> usualConfiguration(Terminal terminal) {
    String file = terminal.environment().getOrDefault(USUAL_ELSEWHERE, USUAL);
    return Optional.of(terminal.directory().resolve(file)).filter(Files::exists);
  }

  /**
   * Returns whether an option is one of the common ones, which {@link #with} adds to a command's
   * own options.
   */
  static boolean isCommon(Option option) {
    return with().contains(option);
  }

  /** Returns a command's own options followed by the common ones. */
  public static List<Option> with(Option... own) {
    return Stream.concat(Stream.of(own), Stream.of(DATABASE, JSON, YAML, CLUSTER, URL, CONFIG))
        .toList();
  }

  /** Describes a configuration file that cannot be used, with one problem on each further line. */
  public static String invalid(Path file, LoadResult.Invalid invalid) {
    return "cannot use %s:\n%s".formatted(file, invalid.message());
  }

  /** Reports a mistake in the command line and returns its exit code. */
  public static int usageError(String command, String message, Terminal terminal) {
    terminal
        .err()
        .printf("regent %s: %s%nFor usage, see regent help %s.%n", command, message, command);
    return ExitCodes.USAGE;
  }
}
