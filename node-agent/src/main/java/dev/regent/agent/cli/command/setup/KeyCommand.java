package dev.regent.agent.cli.command.setup;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.daemon.security.NodeKey;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.linux.process.TraversableDirectories;
import dev.regent.config.load.ConfigLoader;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.local.LocalSettings;
import dev.regent.controller.tls.KeyMaker;
import dev.regent.controller.tls.MemberKey;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** {@code regent key}: creates this machine's key if necessary, and prints its fingerprint. */
public final class KeyCommand extends ParsedCommand {
  private static final Syntax SYNTAX =
      new Syntax(
              "key",
              """
              Create this machine's key if it has none, and print a configuration line with the
              key's fingerprint. Put the lines of all machines under regent.cluster.security.keys
              on every node. The nodes then accept connections only from each other.
              """,
              List.of(NodeCommand.CONFIG))
          .withExamples("regent key");

  public KeyCommand() {
    super(SYNTAX, "Create this machine's key and print its fingerprint");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    Optional<Path> file = NodeCommand.configuration(arguments, terminal);
    if (file.isEmpty()) {
      return usageError(NodeCommand.NO_CONFIGURATION, terminal);
    }
    return switch (ConfigLoader.loadWithoutSecurity(file.get().toAbsolutePath())) {
      case LoadResult.Invalid invalid ->
          usageError(CommonOptions.invalid(file.get(), invalid), terminal);
      case LoadResult.Loaded loaded -> print(loaded.local(), terminal);
    };
  }

  private static int print(LocalSettings local, Terminal terminal) {
    try {
      Path file = NodeKey.file(local);
      TraversableDirectories.make(Path.of(local.stateDirectory()));
      KeyMaker.make(file, local.self());
      terminal.out().printf("%s = \"%s\"%n", local.self(), MemberKey.read(file).digest());
      return ExitCodes.OK;
    } catch (AccessDeniedException denied) {
      terminal
          .err()
          .println(
              "regent key: permission denied for %s; run the command as root"
                  .formatted(denied.getFile()));
      return ExitCodes.FAILED;
    } catch (IOException failed) {
      terminal.err().println("regent key: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }
}
