package dev.regent.agent.cli;

import dev.regent.agent.adopt.Releaser;
import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.Refused;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** {@code regent release}: hands this machine's PostgreSQL back as a plain one. */
final class ReleaseCommand extends ParsedCommand {
  private static final Option RESTART =
      Option.flag(
          "--restart", "restarts PostgreSQL where that is needed: its clients have to reconnect");
  private static final Syntax SYNTAX =
      new Syntax(
          "release",
          "Makes this machine's PostgreSQL a plain primary or standby again. First give regent\n"
              + "pause, and stop the daemons; then run this on the standbys' machines, and last"
              + " on\n"
              + "the primary's.",
          List.of(RESTART, Shared.DATABASE, Shared.CONFIG));

  ReleaseCommand() {
    super(SYNTAX, "hands a PostgreSQL back as a plain one");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    return switch (LocalServers.of(arguments, terminal)) {
      case LocalServers.Found.Bad(String message) -> usageError(message, terminal);
      case LocalServers.Found.Good(LocalServer server) ->
          run(server, arguments.has(RESTART.name()), terminal);
    };
  }

  private static int run(LocalServer server, boolean mayRestart, Terminal terminal) {
    try {
      Releaser releaser = new Releaser(server);
      Optional<String> obstacle = releaser.obstacle();
      if (obstacle.isEmpty() && !mayRestart && releaser.needsRestart()) {
        obstacle =
            Optional.of(
                "Regent started this PostgreSQL, and it ends with Regent's guard: give --restart"
                    + " when a second without it suits your clients");
      }
      if (obstacle.isPresent()) {
        terminal.err().println("regent release: nothing was changed: " + obstacle.get());
        return ExitCodes.FAILED;
      }
      terminal.out().println("released; from now on it is started by " + releaser.release());
      return ExitCodes.OK;
    } catch (IOException | Refused failed) {
      terminal.err().println("regent release: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }
}
