package dev.regent.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual page and the shell completions are generated from the program's own help texts. */
class ManualTest {
  private static final List<SubCommand> COMMANDS = SubCommands.all().list();
  private final Manual manual = new Manual(COMMANDS);

  @TempDir Path directory;

  @Test
  void thePageHasTheUsageOfEveryCommand() {
    String page = manual.page("1.2").replace("\\-", "-").replace("\\&", "").replace("\\e", "\\");

    assertThat(page).contains("\"regent 1.2\"");
    for (SubCommand command : COMMANDS) {
      assertThat(page).contains(command.usage()).contains(command.summary());
    }
  }

  @Test
  void bashCompletesCommandsAndTheirOptions() throws IOException {
    assertThat(completed("regent", "swi")).isEqualTo("switchover");
    assertThat(completed("regent", "switchover", "--t")).contains("--target", "--timeout");
    assertThat(completed("regent", "status", "--t")).isEmpty();
    assertThat(completed("regent", "help", "doc")).isEqualTo("doctor");
    assertThat(completed("regent", "settings", "sh")).isEqualTo("show");
    assertThat(completed("regent", "hba", "set", "--y")).contains("--yes");
    assertThat(completed("regent", "hba", "show", "--y")).isEqualTo("--yaml");
  }

  @Test
  void bashCompletesFileNames() throws IOException {
    assertThat(completed("regent", "status", "--config", "pom.x")).isEqualTo("pom.xml");
    assertThat(completed("regent", "hba", "set", "pom.x")).isEqualTo("pom.xml");
  }

  @Test
  void zshAndFishCompleteTheOptionsOfEachCommand() {
    assertThat(manual.zsh()).contains("*,node) compadd -- --config --log-format || _files");
    assertThat(manual.fish()).contains("subcommand_from node' -l config -l log-format\n");
  }

  private String completed(String... words) throws IOException {
    String script =
        """
        %s
        COMP_WORDS=(%s); COMP_CWORD=%d; COMP_LINE=${COMP_WORDS[*]}
        _complete_regent 2>/dev/null; echo "${COMPREPLY[*]}"
        """
            .formatted(manual.completion(), String.join(" ", words), words.length - 1);
    Path file = Files.writeString(directory.resolve("complete.bash"), script);
    Process bash = new ProcessBuilder("bash", file.toString()).redirectErrorStream(true).start();
    return new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }
}
