package dev.regent.agent.cli.command.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.cli.Cli;
import dev.regent.agent.cli.ExitCodes;
import dev.regent.agent.cli.command.status.Explanations.Explanation;
import dev.regent.controller.role.choice.Reason;
import dev.regent.protocol.event.RevokeReason;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every code that a user can meet is explained, and no other. */
class ExplanationsTest {
  private static final Path DOCUMENT = Path.of("../docs/codes.md");

  /** The places in the sources where a refusal or a phase gets its code. */
  private static final List<Pattern> GIVEN =
      Stream.of("\\berror\\(\\s*\\d+,\\s*%s", "new (?:Roles|PhaseView)\\(\\s*%s")
          .map(place -> Pattern.compile(place.formatted("\"([a-z-]+)\"")))
          .toList();

  @Test
  void everyCodeOfTheProductIsExplainedAndNoOther() throws IOException {
    Set<String> explained =
        Explanations.all().stream()
            .map(Explanation::code)
            .collect(Collectors.toCollection(TreeSet::new));

    assertThat(explained).isEqualTo(given());
  }

  @Test
  void theManualMatchesTheExplanations() throws IOException {
    if (Boolean.getBoolean("regent.update-docs")) {
      Files.writeString(DOCUMENT, Explanations.document());
    }
    assertThat(Files.readString(DOCUMENT))
        .as("run this test with -Dregent.update-docs=true")
        .isEqualTo(Explanations.document());
  }

  @Test
  void oneCodeIsExplainedInAFewLines() {
    Cli.Run run = Cli.run("explain", "waiting-for-slots");

    assertThat(run.code()).isEqualTo(ExitCodes.OK);
    assertThat(run.out())
        .startsWith("waiting-for-slots (reason to wait)\n")
        .contains("\n  What to do: Wait 4 s");
  }

  @Test
  void anUnknownCodeGetsASuggestion() {
    Cli.Run run = Cli.run("explain", "archivng");

    assertThat(run.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(run.err()).contains("unknown code archivng (did you mean archiving?)");
  }

  private static Set<String> given() throws IOException {
    Set<String> codes = new TreeSet<>();
    Stream.of(ProblemCode.values()).map(ProblemCode::text).forEach(codes::add);
    Stream.of(WarningCode.values()).map(WarningCode::text).forEach(codes::add);
    Stream.of(Reason.values(), RevokeReason.values())
        .flatMap(Stream::of)
        .map(one -> one.name().toLowerCase(Locale.ROOT).replace('_', '-'))
        .forEach(codes::add);
    for (String module : List.of("protocol", "controller", "node-agent")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
          String text = Files.readString(file);
          GIVEN.forEach(place ->
              place.matcher(text).results().map(found -> found.group(1)).forEach(codes::add));
        }
      }
    }
    return codes;
  }
}
