package dev.regent.agent.cli.command;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.daemon.LocalServer;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.local.LocalPostgres;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Determines the server on this machine to which a command applies. */
public final class LocalServers {
  private LocalServers() {}

  /** The server, or the reason why it cannot be determined. */
  public sealed interface Found {
    /** A server from this node's configuration. */
    record Good(LocalServer server) implements Found {}

    /** No server was selected, for the reason in the message. */
    record Bad(String message) implements Found {}
  }

  public static Found of(Arguments arguments, Terminal terminal) {
    return of(arguments, terminal, arguments.value(CommonOptions.DATABASE.name()));
  }

  public static Found of(Arguments arguments, Terminal terminal, Optional<String> database) {
    Optional<Path> file = NodeCommand.configuration(arguments, terminal);
    if (file.isEmpty()) {
      return new Found.Bad(NodeCommand.NO_CONFIGURATION);
    }
    return switch (ConfigLoader.load(file.get().toAbsolutePath())) {
      case LoadResult.Invalid invalid -> new Found.Bad(CommonOptions.invalid(file.get(), invalid));
      case LoadResult.Loaded loaded -> of(loaded, database);
    };
  }

  private static Found of(LoadResult.Loaded settings, Optional<String> database) {
    List<LocalPostgres> servers = settings.local().postgres();
    List<String> names = servers.stream().map(server -> server.database().name()).toList();
    List<LocalPostgres> chosen =
        servers.stream()
            .filter(server -> database.isEmpty() || server.database().name().equals(database.get()))
            .toList();
    if (chosen.size() != 1) {
      return new Found.Bad(
          names.isEmpty()
              ? "this node has no PostgreSQL; run the command on a data node"
              : "select one of this node's database clusters with --database: "
                  + String.join(", ", names));
    }
    LocalPostgres server = chosen.getFirst();
    return new Found.Good(
        new LocalServer(
            settings,
            settings.cluster().databases().stream()
                .filter(one -> one.name().equals(server.database()))
                .findFirst()
                .orElseThrow(),
            server));
  }
}
