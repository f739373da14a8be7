package dev.regent.simulation.command;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.simulation.incident.BadDump;
import dev.regent.simulation.scenario.BadScenario;
import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;

/**
 * {@code regent simulate}: runs Regent's decision code in virtual time, in written scenarios or
 * under random faults.
 */
public final class SimulateCommand implements SubCommand {
  @Override
  public String name() {
    return "simulate";
  }

  @Override
  public String summary() {
    return "Run failure scenarios in virtual time";
  }

  @Override
  public String usage() {
    return HelpText.usage(forms());
  }

  @Override
  public List<Syntax> forms() {
    return SimulateSyntax.ALL;
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    try {
      return switch (arguments.isEmpty() ? "" : arguments.getFirst()) {
        case "" ->
            throw new CommandWords.Wrong("specify what to simulate; see regent help simulate");
        case "explore" -> ExploreRun.run(rest(arguments), terminal);
        case "cuts" -> CutsRun.run(rest(arguments), terminal);
        case "mutants" -> mutants().execute(rest(arguments), terminal.out());
        case "fuzz" -> FuzzRun.run(rest(arguments), terminal);
        case "speed" -> SpeedRun.run(rest(arguments), terminal);
        case "--from-history" -> HistoryRun.run(arguments, terminal);
        default -> ScenarioRuns.run(arguments, terminal);
      };
    } catch (CommandWords.Wrong wrong) {
      terminal.err().println("regent: " + wrong.getMessage());
      return ExitCodes.USAGE;
    } catch (BadDump | BadScenario bad) {
      terminal.err().println(bad.getMessage());
      return ExitCodes.USAGE;
    } catch (IOException unreadable) {
      terminal.err().println("regent: cannot read or write a file: " + unreadable.getMessage());
      return ExitCodes.FAILED;
    }
  }

  private static MutantsCommand mutants() throws CommandWords.Wrong {
    return ServiceLoader.load(MutantsCommand.class)
        .findFirst()
        .orElseThrow(() ->
            new CommandWords.Wrong(
                "the mutants need Regent's source code; run this command in a checkout"));
  }

  private static List<String> rest(List<String> arguments) {
    return arguments.subList(1, arguments.size());
  }
}
