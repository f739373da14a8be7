package dev.regent.simulation.command;

import java.io.PrintStream;
import java.util.List;

/**
 * The command {@code regent simulate mutants}, which checks that the simulator finds deliberate
 * bugs (mutants) in Regent's code. It is loaded with {@code ServiceLoader}, because only a checkout
 * has an implementation: the mutants need the source code and are left out of the package.
 */
public interface MutantsCommand {
  /** Runs the mutants that the arguments select, and returns the exit code. */
  int execute(List<String> arguments, PrintStream out);
}
