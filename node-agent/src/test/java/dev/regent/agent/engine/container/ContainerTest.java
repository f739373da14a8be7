package dev.regent.agent.engine.container;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.config.settings.local.ContainerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the command lines for Docker and Podman against a script that records them. */
@Tag("process")
class ContainerTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({
    "'--no-pause  Disable pausing container during commit', --no-pause",
    "'-p, --pause  Pause container during commit', --pause=false"
  })
  void aCommitAvoidsThePauseWithTheOptionThatTheProgramKnows(String help, String option)
      throws IOException {
    answering(help).commit("saved", Duration.ofMinutes(1));

    assertThat(Files.readAllLines(directory.resolve("docker.calls")))
        .endsWith("commit " + option + " pg0 saved");
  }

  @Test
  void theSuccessorOfAComposeServiceBelongsToNoProject() throws IOException {
    assertThat(answering("null").leavingCompose()).isEmpty();
    assertThat(answering("{\"com.docker.compose.project\":\"shop\",\"a\":\"b\"}").leavingCompose())
        .containsExactly("--label=com.docker.compose.project=");
  }

  private Container answering(String output) throws IOException {
    Path program = directory.resolve("docker");
    Files.writeString(program, "#!/bin/sh\necho \"$@\" >>\"$0.calls\"\ncat \"$0.output\"\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Files.writeString(directory.resolve("docker.output"), output);
    return new Container(
        new ContainerSettings(program.toString(), "pg0"), "999", Path.of("/bin"), List.of());
  }
}
