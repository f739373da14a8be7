package dev.regent.agent.cli;

import dev.regent.agent.process.ProcessStat;
import java.io.Console;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Who is asked before the primary changes.
 *
 * @param person empty where nobody typed the command: a script never waits for an answer
 */
record Consent(Supplier<Optional<Answers>> person) {
  static final Consent GIVEN = new Consent(Optional::empty);

  static Consent ofProcess() {
    return new Consent(() -> isTyped() ? Optional.of(Answers.ofProcess()) : Optional.empty());
  }

  /** A script has a terminal too, but only a shell's prompt makes a job of a single command. */
  private static boolean isTyped() {
    return ProcessStat.read(ProcessHandle.current().pid())
            .map(Consent::outsideSudo)
            .filter(ProcessStat::foregroundJob)
            .isPresent()
        && Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  /** sudo makes a job of whatever it runs. */
  private static ProcessStat outsideSudo(ProcessStat process) {
    return ProcessStat.read(process.parent())
        .filter(parent -> parent.command().equals("sudo"))
        .map(Consent::outsideSudo)
        .orElse(process);
  }
}
