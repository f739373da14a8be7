package dev.regent.simulation.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.SubCommands;
import dev.regent.agent.cli.Terminal;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One run of the command line in this JVM, with a node's configuration. */
public record CommandRun(int code, String out, String err) {
  public static CommandRun of(Path configuration, String command, String... arguments) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    var terminal =
        new Terminal(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            false,
            Map.of(),
            Path.of(""),
            System::nanoTime);
    List<String> words = new ArrayList<>(List.of(arguments));
    words.add("--config=" + configuration);
    int code = SubCommands.all().find(command).orElseThrow().run(words, terminal);
    return new CommandRun(
        code, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** Asserts the exit code 0, and returns the output. */
  public String succeeded() {
    assertThat(code).as(out + err).isEqualTo(ExitCodes.OK);
    return out;
  }

  /** Asserts the exit code 1, and returns the error output. */
  public String failed() {
    assertThat(code).as(out + err).isEqualTo(ExitCodes.FAILED);
    return err;
  }
}
