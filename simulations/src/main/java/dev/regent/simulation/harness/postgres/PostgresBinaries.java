package dev.regent.simulation.harness.postgres;

import dev.regent.simulation.harness.os.DrillFailed;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs PostgreSQL's binaries as an administrator would by hand.
 *
 * @param directory the directory that contains initdb and pg_ctl
 * @param osUser the user who runs them if this process is root
 */
public record PostgresBinaries(Path directory, String osUser) {

  /** Returns whether this process is root, and so may switch to another user. */
  public static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /**
   * Starts a program without waiting for it.
   *
   * @param output the file to which its output is appended
   */
  public Process start(Path output, String program, List<String> arguments) {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("setpriv", "--reuid=" + osUser, "--regid=" + osUser, "--init-groups"));
    }
    command.add(directory.resolve(program).toString());
    command.addAll(arguments);
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder.environment().put("LC_ALL", "C");
    builder.directory(new File("/"));
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    try {
      return builder.start();
    } catch (IOException failed) {
      throw new DrillFailed("cannot run " + program + ": " + failed.getMessage(), failed);
    }
  }

  /**
   * Runs a program, and waits for it to exit.
   *
   * @throws DrillFailed if it fails
   */
  public void run(Path output, String program, List<String> arguments) {
    try {
      int code = start(output, program, arguments).waitFor();
      if (code != 0) {
        throw new DrillFailed("%s ended with %d: see %s".formatted(program, code, output));
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new DrillFailed("interrupted while running " + program, stop);
    }
  }
}
