package dev.regent.agent.cli.command.settings;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.agent.cli.Terminal;
import dev.regent.agent.cli.syntax.InputFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A temporary file that the user edits. It is in a private directory, because settings and {@code
 * pg_hba.conf} rules can contain passwords, and editors write swap and backup files beside the
 * file.
 */
record Draft(Path file) {
  static Draft create(String name, String text) throws IOException {
    Path directory =
        Files.createTempDirectory(
            "regent-",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path file =
        Files.createFile(
            directory.resolve(name),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.write(file, text.getBytes(UTF_8));
    return new Draft(file);
  }

  /** Runs the user's editor and returns what it saved. */
  byte[] edit(Terminal terminal) throws IOException {
    String editor =
        Stream.of("VISUAL", "EDITOR")
            .map(variable -> terminal.environment().getOrDefault(variable, ""))
            .filter(command -> !command.isBlank())
            .findFirst()
            .orElse("vi");
    Process process =
        new ProcessBuilder(List.of("sh", "-c", editor + " \"$1\"", "edit", file.toString()))
            .inheritIO()
            .start();
    try {
      int status = process.waitFor();
      if (status != 0) {
        throw new IOException("the editor (%s) exited with status %d".formatted(editor, status));
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      process.destroy();
      throw new IOException("editing was interrupted", interrupted);
    }
    return InputFile.bytes(file);
  }

  /** Deletes the file and whatever the editor left beside it. */
  void delete() throws IOException {
    try (Stream<Path> files = Files.walk(file.resolveSibling(""))) {
      for (Path one : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(one);
      }
    }
  }
}
