package dev.regent.simulation.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.Typed;
import dev.regent.simulation.command.SimulateCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that all mutants fit the sources and that a few of them are found. {@link AllMutantsTest}
 * runs them all.
 */
class MutantsTest {
  static final Path ROOT = root();
  private static final MutantRunner RUNNER = new MutantRunner(ROOT);

  private static Path root() {
    Path at = Path.of("").toAbsolutePath();
    while (!Files.exists(at.resolve("protocol/pom.xml"))) {
      at = Objects.requireNonNull(at.getParent(), "the tests run inside the repository");
    }
    return at;
  }

  @Test
  void everyMutantFitsItsSourceExactlyOnce() {
    assertThat(MutantList.all())
        .hasSizeGreaterThanOrEqualTo(60)
        .allSatisfy(mutant ->
            assertThat(SourcePatch.in(mutant, ROOT))
                .isInstanceOf(SourcePatch.Planted.Source.class));
  }

  @Test
  void everySceneThatAMutantNamesExists() throws ClassNotFoundException {
    for (Mutant mutant : MutantList.all()) {
      if (mutant.finder() instanceof Finder.Scene scene) {
        assertThat(Class.forName(Bridge.SCENES + scene.name())).isAssignableTo(Directed.class);
      }
    }
  }

  @Test
  void theCommandLineReachesTheMutantsInACheckout() {
    Typed terminal = new Typed();

    int code =
        new SimulateCommand().run(List.of("mutants", "--only", "no-such"), terminal.in(ROOT));

    assertThat(code).isEqualTo(2);
    assertThat(terminal.said()).contains("no-such");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "stand-before-persist",
        "commit-without-a-majority",
        "a-lease-from-the-ack",
        "rho-is-zero",
        "promote-open",
        "accept-below-the-promise",
        "any-session-gets-it"
      })
  @Tag("search")
  void isFound(String id) {
    Mutant mutant =
        MutantList.all().stream().filter(one -> one.id().equals(id)).findFirst().orElseThrow();

    assertThat(RUNNER.judge(mutant).outcome()).isInstanceOf(MutantVerdict.Outcome.Found.class);
  }

  @Test
  @Tag("search")
  void aHarmlessMutantSurvives() {
    Mutant harmless = mutant("restsUntil()));", "restsUntil() /* as before */));");

    assertThat(RUNNER.judge(harmless).outcome()).isEqualTo(new MutantVerdict.Outcome.Survived());
  }

  @Test
  void aMutantThatDoesNotMatchIsReportedWithItsFile() {
    MutantVerdict verdict = RUNNER.judge(mutant("no such text", ""));

    assertThat(verdict.outcome())
        .isInstanceOfSatisfying(
            MutantVerdict.Outcome.Unfit.class,
            unfit -> assertThat(unfit.why()).contains("Follower.java"));
  }

  @Test
  @Tag("search")
  void aMutantThatDoesNotCompileIsReported() {
    MutantVerdict verdict = RUNNER.judge(mutant("restsUntil()));", "restsUntil()"));

    assertThat(verdict.outcome())
        .isInstanceOfSatisfying(
            MutantVerdict.Outcome.Unfit.class,
            unfit -> assertThat(unfit.why()).contains("compile"));
  }

  @Test
  @Tag("search")
  void aSurvivorFailsTheRunAndUnknownNamesAreRefused() {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);

    assertThat(MutantsMain.run(List.of("--only", "no-such"), out)).isEqualTo(2);
    assertThat(
            MutantsMain.run(
                List.of("--only", "stand-before-persist", "--root", ROOT.toString()), out))
        .isZero();
    assertThat(MutantsMain.run(List.of("--only", "stand-before-persist", "--root", "/nil"), out))
        .isOne();
    assertThat(printed.toString(StandardCharsets.UTF_8))
        .contains("1 mutants, 1 found, 0 survived")
        .contains("1 mutants, 0 found, 0 survived, 1 unfit");
  }

  private static Mutant mutant(String before, String after) {
    return new Mutant(
        "one",
        "none",
        "nothing",
        "controller/src/main/java/dev/regent/controller/voter/Follower.java",
        before,
        after,
        new Finder.Seeds(1, 1, 5, List.of()));
  }
}
