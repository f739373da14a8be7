package dev.regent.simulation.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the functions of {@code .ci/testing} on a small table of shell commands. */
class TestRunnerTest {
  private static final String PRELUDE =
      """
      set -euo pipefail
      unset REGENT_TEST_RESULTS REGENT_TEST_JOBS REGENT_TEST_FIRST
      cd "$1"
      root=$PWD
      source "$0"
      can_isolate() { true; }
      """;

  @TempDir Path directory;

  @Test
  void slicesRunInPairsExceptWhereTheirNeedsForbidIt() throws IOException {
    String output =
        run(
            """
            alone full 9 idle - true
            heavy full 5 cpu  - true
            heavy full 4 cpu  - true
            light full 1 -    - true
            """,
            "start_results; slices_in full | run_slices");

    assertThat(output)
        .containsSubsequence(
            "heavy.1 has started", "light has started", "heavy.1 has passed", "heavy.2 has started")
        .containsSubsequence("heavy.2 has passed", "alone has started")
        .containsSubsequence("light has passed", "alone has started");
  }

  /** A version that a package build fetches later would be tested without its commit library. */
  @Test
  void theRunnerFetchesTheSameVersionsOfPostgresqlAsThePackageBuild() throws IOException {
    String versions = run("", "echo ${postgresql_versions[*]}");

    assertThat(Files.readAllLines(OrderedSteps.ROOT.resolve("node-agent/src/package/build")))
        .filteredOn(line -> line.contains("postgresql_versions="))
        .containsExactly("readonly postgresql_versions=(" + versions + ")");
  }

  @Test
  void namedSuitesAndSlicesStartFirst() throws IOException {
    String table = "ab full 9 - - true\na full 1 - - true\nb full 5 - - true\nb full 2 - - true\n";

    assertThat(run(table, "slices_in full | REGENT_TEST_FIRST='b.2 a' in_starting_order").lines())
        .containsExactly("b.2 -", "a -", "ab -", "b.1 -");
  }

  @Test
  void aRunContinuesOnlyWithTheSameFilesAndRemembersItsFailures() throws IOException {
    String table = "good full 1 - - true\nflaky full 1 - - test -e target/fixed\n";
    String full = "resume_results; slices_in full | run_slices; print_summary";
    run(
        table,
        "echo target >.gitignore; git init -q; git add .;"
            + " git -c user.name=test -c user.email= -c commit.gpgsign=false commit -qm Start");

    assertThat(run(table, full + "; ! has_passed")).endsWith("1 passed, 1 failed, 0 skipped");
    assertThat(run(table, "touch target/fixed; " + full + "; has_passed"))
        .doesNotContain("good has started")
        .containsSubsequence("earlier attempts", "flaky")
        .endsWith("2 passed, 0 failed, 0 skipped");
    assertThat(run(table, "echo >>.gitignore; " + full))
        .contains("good has started")
        .doesNotContain("earlier attempts");
  }

  @Test
  void theRotationPrefersChangedSubjectsAndStillReachesTheOthers() throws IOException {
    String table = "a rotation 1 - /a/ true\nb rotation 1 - /b/ true\nc rotation 1 - /c/ true\n";

    assertThat(run(table, "for n in {0..8}; do slice_in_turn $n <<<src/b/B.java; done").lines())
        .containsExactly("a", "b", "b", "b", "b", "b", "c", "b", "b");
  }

  @Test
  void frequentSlicesTakeTurnsInTheMinutesThatTheRotationLeaves() throws IOException {
    String table =
        """
        short rotation 1  - - true
        long  rotation 10 - - true
        a     frequent 5  - - true
        b     frequent 5  - - true
        c     frequent 2  - /c/ true
        """;

    assertThat(run(table, "slices_fitting 8 short 0").lines()).containsExactly("a", "c");
    assertThat(run(table, "slices_fitting 8 short 1").lines()).containsExactly("b", "c");
    assertThat(run(table, "slices_fitting 13 short 5").lines()).containsExactly("c", "a", "b");
    assertThat(run(table, "slices_fitting 8 long 0 <<<src/a-b/A.java")).isEmpty();
    assertThat(run(table, "slices_fitting 8 long 0 <<<src/c/C.java")).isEqualTo("c");
    assertThat(run(table, "slices_fitting 7 short 0 <<<src/c/C.java")).isEqualTo("c");
  }

  private String run(String table, String script) throws IOException {
    Files.writeString(Files.createDirectories(directory.resolve(".ci")).resolve("suites"), table);
    String functions = OrderedSteps.ROOT.resolve(".ci/testing").toString();
    List<String> command = List.of("bash", "-c", PRELUDE + script, functions, directory.toString());
    return Shell.run(script, command, "", Duration.ofMinutes(2)).strip();
  }
}
