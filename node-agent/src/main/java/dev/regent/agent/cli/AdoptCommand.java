package dev.regent.agent.cli;

import dev.regent.agent.adopt.ContainerReplacement;
import dev.regent.agent.adopt.Finding;
import dev.regent.agent.adopt.Takeover;
import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.Refused;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code regent adopt}: takes over this machine's PostgreSQL as it runs. */
final class AdoptCommand extends ParsedCommand {
  private static final Option DRY_RUN =
      Option.flag("--dry-run", "says what is there and what would change, and changes nothing");
  private static final Option ROLE =
      Option.value(
          "--role", "NAME", "a superuser of the database; default: the one that runs PostgreSQL");
  private static final Option REPLACE =
      Option.flag(
          "--replace-container",
          "before that, standbys first: restarts it in a container for Regent");
  private static final Syntax SYNTAX =
      new Syntax(
          "adopt",
          "Readies this machine's PostgreSQL for Regent as it runs, without a restart. Run it on\n"
              + "the primary's machine first, then on the standbys'; start all daemons; then give\n"
              + "regent resume. Until then everything goes on as before.",
          List.of(DRY_RUN, ROLE, REPLACE, Shared.DATABASE, Shared.CONFIG));

  AdoptCommand() {
    super(SYNTAX, "takes over a PostgreSQL that runs");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    return switch (LocalServers.of(arguments, terminal)) {
      case LocalServers.Found.Bad(String message) -> usageError(message, terminal);
      case LocalServers.Found.Good(LocalServer server) -> run(server, arguments, terminal);
    };
  }

  private static int run(LocalServer server, Arguments arguments, Terminal terminal) {
    try {
      if (arguments.has(REPLACE.name())) {
        return replace(
            new ContainerReplacement(server, arguments.value(ROLE.name())), arguments, terminal);
      }
      Takeover adopter = Takeover.of(server, arguments.value(ROLE.name()));
      if (isBarred(adopter.survey(), terminal)) {
        return ExitCodes.FAILED;
      }
      return arguments.has(DRY_RUN.name()) ? ExitCodes.OK : adopt(adopter, terminal);
    } catch (IOException | Refused failed) {
      terminal.err().println("regent adopt: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }

  private static int replace(ContainerReplacement container, Arguments arguments, Terminal terminal)
      throws IOException {
    if (isBarred(container.survey(), terminal)) {
      return ExitCodes.FAILED;
    }
    if (!arguments.has(DRY_RUN.name())) {
      container.replace();
      terminal.out().println("replaced; when all data nodes' are: regent adopt, the primary first");
    }
    return ExitCodes.OK;
  }

  /** Prints the findings, and returns whether one stands in the way. */
  private static boolean isBarred(List<Finding> findings, Terminal terminal) {
    findings.forEach(finding -> print(finding, terminal));
    boolean barred = findings.stream().anyMatch(finding -> finding.kind() == Finding.Kind.OBSTACLE);
    if (barred) {
      terminal.err().println("regent adopt: nothing was changed; see obstacle above");
    }
    return barred;
  }

  private static int adopt(Takeover adopter, Terminal terminal) throws IOException {
    adopter.adopt();
    Optional<String> refusal = adopter.refusal();
    if (refusal.isPresent()) {
      terminal.err().println("regent adopt: Regent is not let in yet: " + refusal.get());
      return ExitCodes.FAILED;
    }
    terminal
        .out()
        .println(
            "ready; when all data nodes are, start the daemons (systemctl enable --now regent), and"
                + " when regent status says paused: regent resume");
    return ExitCodes.OK;
  }

  private static void print(Finding finding, Terminal terminal) {
    String kind = finding.kind().name().toLowerCase(Locale.ROOT);
    terminal.out().printf("%-9s %s%n", kind, finding.text());
    finding.command().ifPresent(end -> terminal.out().printf("%-9s   -> %s%n", "", end));
  }
}
