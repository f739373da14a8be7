package dev.regent.simulation.harness.hosts;

import dev.regent.agent.cli.Terminal;
import dev.regent.simulation.command.CommandWords;
import dev.regent.simulation.harness.os.Logs;
import dev.regent.simulation.harness.os.Screen;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The options for creating a lab, which is a test cluster whose hosts are network namespaces on
 * this machine.
 *
 * @param id the lab's ID, which no other running lab may use
 * @param directory the directory for its files, unless PostgreSQL's user cannot access it
 * @param installation the package that the nodes run, or empty for this work tree
 */
public record LabSetup(
    String id, Path directory, Optional<Installation> installation, Consumer<String> say) {

  /** Creates the setup of a lab whose nodes run this work tree. */
  public LabSetup(String id, Path directory, Consumer<String> say) {
    this(id, directory, Optional.empty(), say);
  }

  /** Reads the setup from the command line. */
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
        screen::say);
  }

  /** Copies the logs out of a directory that a later lab removes, and returns their location. */
  public Path keepLogs(Path root, String name) {
    Path to = directory.resolveSibling(directory.getFileName() + "-logs").resolve(name);
    Logs.keep(root, to);
    return to;
  }
}
