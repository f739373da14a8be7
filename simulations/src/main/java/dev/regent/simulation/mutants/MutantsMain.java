package dev.regent.simulation.mutants;

import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.command.MutantsCommand;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;

/**
 * Tests every mutant and prints what found it: {@code MutantsMain [--only ID,...] [--root DIR]
 * [--why]}.
 *
 * <p>The exit code is 0 if all were found, 1 if one survived or could not be tested, and 2 if the
 * arguments are wrong or there is no Java compiler.
 */
public final class MutantsMain implements MutantsCommand {
  @Override
  public int execute(List<String> arguments, PrintStream out) {
    return run(arguments, out);
  }

  public static void main(String[] arguments) {
    System.exit(run(List.of(arguments), System.out));
  }

  /** Runs the command and returns its exit code, without ending the process. */
  public static int run(List<String> arguments, PrintStream out) {
    try {
      return run(MutantsOptions.parse(arguments), out);
    } catch (CommandWords.Wrong wrong) {
      out.println(wrong.getMessage());
      return 2;
    }
  }

  private static int run(MutantsOptions options, PrintStream out) {
    if (ToolProvider.getSystemJavaCompiler() == null) {
      out.println("mutants change the source code, so run this in a checkout, with a JDK");
      return 2;
    }
    List<Mutant> mutants =
        MutantList.all().stream().filter(mutant -> options.wants(mutant.id())).toList();
    List<MutantVerdict> verdicts =
        new MutantRunner(Path.of(options.root()))
            .run(mutants, verdict -> print(verdict, options, out));
    long found = verdicts.stream().filter(MutantVerdict::isFound).count();
    long unfit =
        verdicts.stream().filter(it -> it.outcome() instanceof MutantVerdict.Outcome.Unfit).count();
    long survived = verdicts.size() - found - unfit;
    out.printf("%d mutants, %d found, %d survived", verdicts.size(), found, survived);
    out.println(unfit == 0 ? "" : ", " + unfit + " unfit");
    return found == verdicts.size() && !verdicts.isEmpty() ? 0 : 1;
  }

  private static void print(MutantVerdict verdict, MutantsOptions options, PrintStream out) {
    out.println(verdict.line());
    if (options.why() && verdict.outcome() instanceof MutantVerdict.Outcome.Found found) {
      out.println("    " + verdict.mutant().why() + ": " + found.failure());
    }
  }
}
