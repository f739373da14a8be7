package dev.regent.agent.cli.command.node;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.command.ParsedCommand;
import dev.regent.agent.cli.syntax.Arguments;
import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.controller.http.BuildVersion;
import java.util.List;

/** {@code regent version}: prints the version of this installation. */
public final class VersionCommand extends ParsedCommand {
  private static final Syntax SYNTAX =
      new Syntax(
              "version",
              """
              Print the version of this installation of Regent.
              """,
              List.of(CommonOptions.JSON))
          .withExamples("regent version");

  public VersionCommand() {
    super(SYNTAX, "Print Regent's version");
  }

  @Override
  protected int run(Arguments arguments, Terminal terminal) {
    boolean json = arguments.has(CommonOptions.JSON.name());
    String version = BuildVersion.text();
    terminal.out().println(json ? "{\"version\":\"%s\"}".formatted(version) : "regent " + version);
    return ExitCodes.OK;
  }
}
