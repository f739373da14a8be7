package dev.regent.agent.cli;

import dev.regent.controller.http.BuildVersion;
import java.util.List;

/** {@code regent version}. */
final class VersionCommand extends ParsedCommand {
  private static final Syntax SYNTAX =
      new Syntax(
              "version",
              """
              Print the version of this installation of Regent.
              """,
              List.of(Shared.JSON))
          .withExamples("regent version");

  VersionCommand() {
    super(SYNTAX, "Print Regent's version");
  }

  @Override
  int run(Arguments arguments, Terminal terminal) {
    boolean json = arguments.has(Shared.JSON.name());
    String version = BuildVersion.text();
    terminal.out().println(json ? "{\"version\":\"%s\"}".formatted(version) : "regent " + version);
    return ExitCodes.OK;
  }
}
