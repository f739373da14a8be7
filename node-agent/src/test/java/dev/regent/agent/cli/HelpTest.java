package dev.regent.agent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.syntax.CommonOptions;
import dev.regent.agent.cli.syntax.HelpText;
import dev.regent.agent.cli.syntax.Option;
import dev.regent.agent.cli.syntax.Syntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every command explains itself, and the manual says the same. */
class HelpTest {
  private static final Path MANUAL = Path.of("../docs/command-line.md");
  private static final String END_OF_INTRODUCTION = "-Dregent.update-docs=true. -->\n";

  private final SubCommands commands = SubCommands.all();

  @Test
  void theManualHasTheHelpOfEveryCommand() throws IOException {
    String page = Files.readString(MANUAL);
    String introduction =
        page.substring(0, page.indexOf(END_OF_INTRODUCTION) + END_OF_INTRODUCTION.length());
    String expected = introduction + Manual.markdown(commands.builtIn());
    if (Boolean.getBoolean("regent.update-docs")) {
      Files.writeString(MANUAL, expected);
    }

    assertThat(Files.readString(MANUAL))
        .as("run this test with -Dregent.update-docs=true")
        .isEqualTo(expected);
    CommonOptions.with()
        .forEach(option -> assertThat(introduction).contains("| `" + option.form() + "` |"));
  }

  @Test
  void everyCommandHasAnExampleThatItAccepts() {
    for (Syntax syntax : syntaxes()) {
      assertThat(syntax.examples()).as("examples of " + syntax.command()).isNotEmpty();
      for (String example : syntax.examples()) {
        String command = "regent " + syntax.command();
        assertThat(example).startsWith(command);
        List<String> words =
            Stream.of(example.substring(command.length()).split(" "))
                .filter(word -> !word.isEmpty())
                .toList();

        assertThat(syntax.parse(words)).as(example).isInstanceOf(Syntax.Parsed.Good.class);
      }
    }
  }

  @Test
  void helpIsWrittenInSentencesAndFitsATerminal() {
    for (Syntax syntax : syntaxes()) {
      assertThat(syntax.options())
          .extracting(Option::help)
          .allMatch(help -> help.matches("[A-Z].*\\."));
    }
    for (SubCommand command : commands.list()) {
      assertThat(command.summary()).matches("[A-Z].*[^.]");
      assertThat(command.usage().lines()).allMatch(line -> line.length() <= 80);
    }
    assertThat(Cli.run("help").out().lines()).allMatch(line -> line.length() <= 80);
  }

  @Test
  void helpKeepsEveryWordWhole() {
    for (Syntax syntax : syntaxes()) {
      String texts =
          syntax.options().stream()
              .map(Option::help)
              .collect(Collectors.joining(" ", syntax.description() + " ", ""));

      assertThat(HelpText.usage(List.of(syntax)).split("\\s+", -1))
          .contains(texts.strip().split("\\s+", -1));
    }
  }

  @Test
  void theOverviewGroupsCommandsByTask() {
    assertThat(Cli.run("help").out())
        .containsSubsequence(
            "\nMonitor:\n", "  status ", "\nRecover from failures:\n", "  failover ")
        .doesNotContain("cell");
  }

  private List<Syntax> syntaxes() {
    return commands.list().stream().flatMap(command -> command.forms().stream()).toList();
  }
}
