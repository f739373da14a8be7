package dev.regent.simulation.harness.hosts;

import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.os.Logs;
import dev.regent.simulation.harness.os.Screen;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Where labs are made.
 *
 * @param id of the lab; nobody else may be using it
 * @param directory its files go there, or beside when PostgreSQL's user may not
 * @param installation what the nodes run; empty: this work tree
 * @param secured whether the nodes speak TLS, and only to each other
 */
public record LabSetup(
    String id,
    Path directory,
    Optional<Installation> installation,
    boolean secured,
    Consumer<String> say) {

  /** Of labs whose nodes run this work tree. */
  public LabSetup(String id, Path directory, Consumer<String> say) {
    this(id, directory, Optional.empty(), false, say);
  }

  /** As the command line says. */
  public static LabSetup of(CommandWords words, Terminal terminal, Screen screen, String otherwise)
      throws CommandWords.Wrong {
    String id = words.text("--id").orElse(otherwise);
    if (!id.matches("[a-z0-9]{1,12}")) {
      throw new CommandWords.Wrong("--id must be 1 to 12 lowercase letters and digits, got: " + id);
    }
    Path base = terminal.directory().toAbsolutePath().normalize();
    return new LabSetup(
        id,
        base.resolve(".regent").resolve("lab-" + id),
        Installation.of(words, base),
        words.has("--secured"),
        screen::say);
  }

  /** Keeps the logs of a place, which a later lab removes; gives where. */
  public Path keepLogs(Path root, String name) {
    Path to = directory.resolveSibling(directory.getFileName() + "-logs").resolve(name);
    Logs.keep(root, to);
    return to;
  }
}
