package dev.regent.agent.cli;

import dev.regent.agent.daemon.Daemon;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** {@code regent node}: runs a node until it is told to stop. */
final class NodeCommand extends ParsedCommand {
  static final Option CONFIG =
      Option.value("--config", "FILE", "the node's configuration; default: " + Shared.USUAL);
  private static final Option LOG_FORMAT =
      Option.value(
          "--log-format", "FORMAT", "text, or json: an object on each line; default: text");
  static final String NO_CONFIGURATION =
      "%s is missing, and there is no %s".formatted(CONFIG.form(), Shared.USUAL);
  private static final List<String> FORMATS = List.of("text", "json");
  private static final Syntax SYNTAX =
      new Syntax(
          "node",
          "Runs a node until it is told to stop. PostgreSQL goes on when the node is stopped.\n"
              + "Ends with 75 when it is to be started again.",
          List.of(CONFIG, LOG_FORMAT));

  NodeCommand() {
    super(SYNTAX, "runs a node: the daemon");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    String format = arguments.value(LOG_FORMAT.name()).orElse("text");
    if (!FORMATS.contains(format)) {
      return usageError(
          "%s is text or json, got: %s".formatted(LOG_FORMAT.name(), format), terminal);
    }
    if (format.equals("json")) {
      // Read when the first class that logs is loaded, which is the daemon's.
      System.setProperty("logback.configurationFile", "logback-json.xml");
    }
    return configuration(arguments, terminal)
        .map(file -> Daemon.run(file, services(file)))
        .orElseGet(() -> usageError(NO_CONFIGURATION, terminal));
  }

  /** Who gives a command without options means the cell of the usual file. */
  private static Map<String, Consumer<SocketChannel>> services(Path file) {
    return file.equals(Path.of(Shared.USUAL))
        ? Map.of(StatusService.SOCKET, new StatusService(file)::take)
        : Map.of();
  }

  /** The node's file: the one that is named, or the usual one when it is there. */
  static Optional<Path> configuration(Arguments arguments, Terminal terminal) {
    return arguments
        .value(CONFIG.name())
        .map(terminal.directory()::resolve)
        .or(() -> Shared.usualConfiguration(terminal));
  }
}
