package dev.regent.simulation.command;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.incident.BadDump;
import dev.regent.simulation.scenario.BadScenario;
import java.io.IOException;
import java.util.List;
import java.util.ServiceLoader;

/** {@code regent simulate}: scenarios and thousands of seeds under Regent's rules. */
public final class SimulateCommand implements SubCommand {
  static final String USAGE =
      """
      regent simulate list
      regent simulate SCENARIO... [OPTION...]
      regent simulate --all
      regent simulate --from-history DUMP [OPTION...]
      regent simulate fuzz [OPTION...]
      regent simulate explore [--large]
      regent simulate cuts
      regent simulate mutants [--only ID,...] [--why]
      regent simulate speed [OPTION...]

      Run failure scenarios in virtual time with the daemon's own decision code, and check
      every invariant after every event. SCENARIO is a file, or an ID from simulate list.

        --all              Run every built-in scenario, and print one line for each
        --compare          First run the scenario on its model of another deployment
        --table            Print a Markdown table with both outcomes
        --json             Print one JSON object for each scenario
        --html FILE        Write one scenario's timeline as a self-contained web page
        --forms            List the actions and conditions that scenario files can use

      --from-history replays what a real cluster recorded. DUMP is a file with the output of
      regent history --json --limit 1000. It also accepts --html and --json.

        --out FILE         Write the incident as a scenario file that you can edit

      explore checks every order of ledger and lease events within small bounds, or larger
      ones with --large. The exit code is 1 if a rule was broken or a search was incomplete.

      cuts tries every partition of three nodes, with every coordinator and every primary,
      and reports how long the cluster takes to become stable and accept commits.

      mutants checks that the simulator finds deliberate bugs. It needs a checkout.

      fuzz runs random clusters and faults. The exit code is 1 if an invariant was broken.

        --seeds N          Number of seeds (default: 1000)
        --from S           First seed (default: 1)
        --seconds T        Virtual seconds of faults for each seed (default: 120)
        --members          Run only the seeds that keep adding and removing nodes
        --jobs J           Number of seeds to run in parallel (default: one for each CPU)
        --out DIRECTORY    Write each failing seed there as a minimal scenario file

      speed measures how much faster than real time one CPU simulates.

        --seeds N          Number of seeds in each round (default: 30)
        --from S           First seed (default: 2000001)
        --seconds T        Virtual seconds of faults for each seed (default: 60)
        --rounds R         Number of rounds, including the JVM's warm-up (default: 20)

      Example:
        regent simulate P-primary-alone\
      """;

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
    return USAGE;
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
