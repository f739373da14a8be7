package dev.regent.simulation.harness.hosts;

import dev.regent.simulation.command.CommandWords;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The package that a lab's nodes run instead of the work tree.
 *
 * @param file a package of Regent
 * @param debian the Debian release of each host
 */
public record Installation(Path file, String debian) {

  /** Reads the command line's options. Returns empty if they name no package. */
  static Optional<Installation> of(CommandWords words, Path directory) throws CommandWords.Wrong {
    String debian = words.text("--debian").orElse(HostImage.NEWEST);
    if (!HostImage.releases().contains(debian)) {
      throw new CommandWords.Wrong(
          "--debian must be one of %s, got: %s"
              .formatted(String.join(", ", HostImage.releases()), debian));
    }
    Optional<String> file = words.text("--package");
    return file.isEmpty()
        ? Optional.empty()
        : Optional.of(new Installation(existing(file.get(), directory), debian));
  }

  /** Resolves a package's path, and checks that it is an existing .deb file. */
  public static Path existing(String name, Path directory) throws CommandWords.Wrong {
    Path file = directory.resolve(name).toAbsolutePath().normalize();
    if (!name.endsWith(".deb") || !Files.isRegularFile(file)) {
      throw new CommandWords.Wrong(
          "%s is not a package; ./regent package deb makes one".formatted(name));
    }
    return file;
  }
}
