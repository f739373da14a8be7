package dev.regent.simulation.bench;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommand;
import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Syntax;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.os.CannotStart;
import dev.regent.simulation.harness.os.DrillFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** {@code regent bench}, which measures Regent beside other tools. */
public final class BenchCommand implements SubCommand {
  @Override
  public String name() {
    return "bench";
  }

  @Override
  public String summary() {
    return "Measure Regent and other tools under the same faults";
  }

  @Override
  public String usage() {
    return HelpText.usage(forms());
  }

  @Override
  public List<Syntax> forms() {
    return List.of(
        BenchSyntax.PAGE,
        BenchSyntax.SPEED,
        BenchSyntax.LOADED,
        BenchSyntax.FAILOVER,
        BenchSyntax.COST,
        BenchSyntax.JOIN);
  }

  @Override
  public int run(List<String> arguments, Terminal terminal) {
    // Each new set of test hosts gives the same addresses to new servers, so HTTP connections must
    // not be reused.
    System.setProperty("http.keepAlive", "false");
    try {
      return run(arguments.isEmpty() ? "" : arguments.getFirst(), arguments, terminal);
    } catch (CommandWords.Wrong wrong) {
      terminal.err().println("regent: " + wrong.getMessage());
      return ExitCodes.USAGE;
    } catch (CannotStart | DrillFailed refused) {
      terminal.err().println("regent: " + refused.getMessage());
      return ExitCodes.FAILED;
    } catch (IOException | UncheckedIOException failed) {
      terminal.err().println("regent: a file of the benchmark: " + failed);
      return ExitCodes.FAILED;
    }
  }

  private int run(String verb, List<String> arguments, Terminal terminal)
      throws CommandWords.Wrong, IOException {
    return switch (verb) {
      case "page" -> new PageSession(words(BenchSyntax.PAGE, arguments), terminal).run();
      case "speed" -> new SpeedSession(words(BenchSyntax.SPEED, arguments), terminal).run();
      case "loaded" -> new LoadedSession(words(BenchSyntax.LOADED, arguments), terminal).run();
      case "failover" ->
          new FailoverSession(words(BenchSyntax.FAILOVER, arguments), terminal).run();
      case "cost" -> new CostSession(words(BenchSyntax.COST, arguments), terminal).run();
      case "join" -> new JoinSession(words(BenchSyntax.JOIN, arguments), terminal).run();
      default ->
          throw new CommandWords.Wrong(
              "regent bench needs one of page, speed, loaded, failover, cost or join;"
                  + " see regent help bench");
    };
  }

  private static CommandWords words(Syntax syntax, List<String> arguments)
      throws CommandWords.Wrong {
    return CommandWords.of(syntax, arguments.subList(1, arguments.size()));
  }
}
