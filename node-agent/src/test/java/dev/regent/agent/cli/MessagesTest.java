package dev.regent.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.command.status.Explanations;
import dev.regent.agent.cli.terminal.Styled;
import dev.regent.agent.linux.process.Failure;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures are explained in words. {@link Cli} checks each run for Java notation. */
class MessagesTest {
  @TempDir Path directory;

  @Test
  void javaNotationIsRecognized() {
    List<Object> leaks =
        List.of(
            Duration.ofMillis(3400),
            Duration.ofMinutes(90),
            Styled.plain("x"),
            Optional.of(1),
            Optional.empty(),
            new NoSuchFileException("x"));

    assertThat(leaks).allSatisfy(leak -> assertThat(JavaLeaks.in("failed: " + leak)).isNotEmpty());
    assertThat(JavaLeaks.in("regent status [OPTION...] waited 3.4 s; error: none")).isEmpty();
  }

  @Test
  void noHelpOrExplanationContainsJavaNotation() {
    SubCommands.all()
        .list()
        .forEach(command -> assertThat(JavaLeaks.in(command.usage())).isEmpty());
    assertThat(JavaLeaks.in(Explanations.document())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "hba set FILE --url NODE",
        "status --config FILE",
        "doctor --config FILE",
        "key --config FILE",
        "adopt --config FILE",
        "release --config FILE",
        "security authority --config FILE",
        "token ann --role reader --certificate FILE",
        "setup --name b --join 127.0.0.1 --token-file FILE --config new.conf"
      })
  void anUnusableFileIsNamedInPlainWords(String line) throws IOException {
    Files.createDirectory(directory.resolve("a-directory"));
    Files.write(directory.resolve("binary"), new byte[] {0, -1, '{', -4, '\n', 27});
    try (ScriptedNode node = new ScriptedNode().withOrders()) {
      for (String file : List.of("missing", "a-directory", "binary")) {
        Cli.Run run =
            Cli.run(
                Map.of(),
                directory,
                line.replace("FILE", file).replace("NODE", node.url()).split(" "));

        assertThat(run.code()).isIn(ExitCodes.FAILED, ExitCodes.USAGE);
        assertThat(run.err()).contains(file);
      }
    }
  }

  @Test
  void aFailureWithoutAMessageGetsOne() {
    assertThat(Failure.describe(new AccessDeniedException("/a")))
        .isEqualTo("/a: permission denied");
    assertThat(Failure.describe(new UnknownHostException("db1")))
        .isEqualTo("cannot resolve the host name db1");
    assertThat(Failure.describe(new IOException(new NoSuchFileException("/a"))))
        .isEqualTo("/a: no such file or directory");
  }
}
