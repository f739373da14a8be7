package dev.regent.agent.cli.command.migrate;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.LocalServers;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.command.node.NodeCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.agent.daemon.LocalServer;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.linux.process.Failure;
import dev.regent.agent.tool.adopt.ContainerReplacement;
import dev.regent.agent.tool.adopt.Finding;
import dev.regent.agent.tool.adopt.PlannedUpgrade;
import dev.regent.agent.tool.adopt.Takeover;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** {@code regent adopt}: takes over this machine's running PostgreSQL server. */
public final class AdoptCommand extends ParsedCommand {
  private static final Option DRY_RUN =
      Option.flag(
          "--dry-run",
          "Report the current state, the planned changes and any obstacles, and change nothing.");
  private static final Option ROLE =
      Option.value(
          "--role",
          "NAME",
          "Connect as this superuser. The default is the name of PostgreSQL's operating system"
              + " user.");
  private static final Option REPLACE =
      Option.flag(
          "--replace-container",
          "Restart a containerized PostgreSQL in a container that Regent can manage. Do this before"
              + " adopting, on the standbys first.");
  private static final Option UPGRADE =
      Option.value(
          "--upgrade-to",
          "VERSION",
          "Plan an upgrade to this major version right after the takeover. PostgreSQL 12 can be"
              + " adopted only with this option.");
  private static final Option BINARIES =
      Option.value(
          "--bin-directory",
          "DIRECTORY",
          "Look for the binaries of the new version in this directory.");
  private static final Syntax SYNTAX =
      new Syntax(
              "adopt",
              """
              Prepare this machine's running PostgreSQL for Regent, without a restart. Run the
              command on the primary first and then on each standby. Then start all daemons and
              run regent resume. Until then, the servers keep working as before.

              The command connects as a superuser through the Unix socket. It exits with 1 if it
              finds an obstacle or a step fails.
              """,
              List.of(
                  DRY_RUN,
                  ROLE,
                  REPLACE,
                  UPGRADE,
                  BINARIES,
                  CommonOptions.DATABASE,
                  NodeCommand.CONFIG))
          .withExamples("regent adopt --dry-run");

  public AdoptCommand() {
    super(SYNTAX, "Take over a running PostgreSQL server");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    if (arguments.has(UPGRADE.name()) && upgrade(arguments).isEmpty()) {
      return usageError(
          "--upgrade-to must name a major version from %d to %d"
              .formatted(Versions.OLDEST, Versions.NEWEST),
          terminal);
    }
    if (arguments.has(BINARIES.name()) && !arguments.has(UPGRADE.name())) {
      return usageError("--bin-directory is only for --upgrade-to", terminal);
    }
    return switch (LocalServers.of(arguments, terminal)) {
      case LocalServers.Found.Bad(String message) -> usageError(message, terminal);
      case LocalServers.Found.Good(LocalServer server) -> run(server, arguments, terminal);
    };
  }

  private static int run(LocalServer server, Arguments arguments, Terminal terminal) {
    Optional<String> lackOfKeys = server.settings().cluster().lackOfKeys();
    if (lackOfKeys.isPresent()) {
      terminal.err().println("regent adopt: " + lackOfKeys.get());
      return ExitCodes.FAILED;
    }
    try {
      if (arguments.has(REPLACE.name())) {
        return replace(
            new ContainerReplacement(server, arguments.value(ROLE.name())), arguments, terminal);
      }
      Takeover adopter = Takeover.of(server, arguments.value(ROLE.name()), upgrade(arguments));
      if (isBarred(adopter.survey(), terminal)) {
        return ExitCodes.FAILED;
      }
      return arguments.has(DRY_RUN.name())
          ? ExitCodes.OK
          : adopt(adopter, upgrade(arguments), terminal);
    } catch (IOException | Refused failed) {
      terminal.err().println("regent adopt: " + Failure.describe(failed));
      return ExitCodes.FAILED;
    }
  }

  private static Optional<PlannedUpgrade> upgrade(Arguments arguments) {
    return arguments
        .value(UPGRADE.name())
        .filter(text -> text.matches("[0-9]{2}"))
        .map(Integer::valueOf)
        .filter(major -> major >= Versions.OLDEST && major <= Versions.NEWEST)
        .map(major ->
            new PlannedUpgrade(
                major,
                arguments.value(BINARIES.name()).map(text -> Path.of(text).toAbsolutePath())));
  }

  private static int replace(ContainerReplacement container, Arguments arguments, Terminal terminal)
      throws IOException {
    if (isBarred(container.survey(), terminal)) {
      return ExitCodes.FAILED;
    }
    if (!arguments.has(DRY_RUN.name())) {
      container.replace();
      terminal
          .out()
          .println(
              "The container was replaced. When all data nodes are done, run regent adopt, on the"
                  + " primary first.");
    }
    return ExitCodes.OK;
  }

  /** Prints the findings, and returns whether any of them is an obstacle. */
  private static boolean isBarred(List<Finding> findings, Terminal terminal) {
    findings.forEach(finding -> print(finding, terminal));
    boolean barred = findings.stream().anyMatch(finding -> finding.kind() == Finding.Kind.OBSTACLE);
    if (barred) {
      terminal
          .err()
          .println("regent adopt: nothing was changed; resolve the obstacles listed above");
    }
    return barred;
  }

  private static int adopt(Takeover adopter, Optional<PlannedUpgrade> upgrade, Terminal terminal)
      throws IOException {
    adopter.adopt();
    Optional<String> refusal = adopter.refusal();
    if (refusal.isPresent()) {
      terminal
          .err()
          .println("regent adopt: PostgreSQL does not accept Regent's login yet: " + refusal.get());
      return ExitCodes.FAILED;
    }
    terminal
        .out()
        .println(
            "This node is ready. When all data nodes are ready, start the daemons with systemctl"
                + " enable --now regent. When regent status reports the pause, run regent resume.");
    upgrade.ifPresent(planned ->
        terminal.out().printf("When it reports redundant, run %s.%n", planned.command()));
    return ExitCodes.OK;
  }

  private static void print(Finding finding, Terminal terminal) {
    String kind = finding.kind().name().toLowerCase(Locale.ROOT);
    terminal.out().printf("%-9s %s%n", kind, finding.text());
    finding.command().ifPresent(end -> terminal.out().printf("%-9s   -> %s%n", "", end));
  }
}
