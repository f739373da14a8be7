package dev.regent.agent.cli.command;

import dev.regent.agent.cli.command.change.ChangeDefinition;
import dev.regent.agent.linux.process.ProcessStat;
import java.io.Console;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether a user is asked to confirm a disruptive command.
 *
 * @param person supplies the prompt for asking the user. It supplies nothing unless the command was
 *     typed in an interactive shell, so that a script never waits.
 */
public record Confirmation(Supplier<Optional<Prompt>> person) {
  public static final Confirmation GIVEN = new Confirmation(Optional::empty);

  public static final String DECLINED = "the command was not confirmed, so nothing was changed";

  /**
   * Returns the prompt for asking the user who typed the command, unless {@code --yes} or {@code
   * --json} was given.
   */
  public Optional<Prompt> personToAsk(DatabaseCommand.Request request) {
    return request.json() || request.arguments().has(ChangeDefinition.YES.name())
        ? Optional.empty()
        : person.get();
  }

  /** Asks the user, if there is one to ask, and returns whether the answer was no. */
  public boolean isDeclined(DatabaseCommand.Request request, String question) {
    return personToAsk(request)
        .filter(person -> !person.confirm(question, request.terminal()))
        .isPresent();
  }

  public static Confirmation ofProcess() {
    return new Confirmation(() -> isTyped() ? Optional.of(Prompt.ofProcess()) : Optional.empty());
  }

  /**
   * Returns whether the command was typed at a shell prompt. Having a terminal does not prove that,
   * because a script inherits one. The process must also lead the terminal's foreground process
   * group, which an interactive shell arranges for each command and a script does not.
   */
  private static boolean isTyped() {
    return ProcessStat.read(ProcessHandle.current().pid())
            .map(Confirmation::outsideSudo)
            .filter(ProcessStat::foregroundJob)
            .isPresent()
        && Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
  }

  /**
   * Returns the outermost sudo process through which this process was started, or the process
   * itself if its parent is not sudo. The child of sudo is a foreground job even in a script, so
   * only sudo's own state shows whether the command was typed.
   */
  private static ProcessStat outsideSudo(ProcessStat process) {
    return ProcessStat.read(process.parent())
        .filter(parent -> parent.command().equals("sudo"))
        .map(Confirmation::outsideSudo)
        .orElse(process);
  }
}
