package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/**
 * Installs the package on hosts that have only Debian's essential packages: no Java, no Maven and
 * no network. Each check of the scripts that do this is reported as a test of its own.
 */
@Tag("process")
@Tag("package")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PackageTest {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final long MOST_BYTES = 90_000_000;

  private @Nullable String built;

  @BeforeEach
  void needsRootOnDebian() {
    assumeTrue(
        "root".equals(System.getProperty("user.name"))
            && Files.isExecutable(Path.of("/usr/bin/dpkg-deb"))
            && Files.isExecutable(Path.of("/usr/bin/unshare")),
        "root, Debian and namespaces are needed");
  }

  @Test
  void thePackageIsSmall() throws IOException, InterruptedException {
    assertThat(Files.size(Path.of(packageFile()))).isLessThan(MOST_BYTES);
  }

  @Test
  void thePackageShipsNothingThatItNeverLoads() throws IOException, InterruptedException {
    assertThat(Outcome.of("dpkg-deb", "--contents", packageFile()).lines())
        .anyMatch(line -> line.endsWith("/simulator.jar"))
        .noneMatch(line -> line.matches(".*/(lmdbjava|jnr|jffi|asm)-.*\\.jar"));
  }

  @TestFactory
  Stream<DynamicTest> installUpgradeAndRemove() throws IOException, InterruptedException {
    return checks("try-install", "was installed, ran, was upgraded and removed");
  }

  @TestFactory
  Stream<DynamicTest> setUpGrowAndFailOver() throws IOException, InterruptedException {
    return checks("try-setup", "survived the loss of the first machine");
  }

  private String packageFile() throws IOException, InterruptedException {
    if (built == null) {
      built = run(ROOT.resolve("regent").toString(), "package", "deb");
    }
    return built;
  }

  /** Runs a script, and returns a test for each of its checks and one for its end. */
  private Stream<DynamicTest> checks(String script, String lastLine)
      throws IOException, InterruptedException {
    Outcome outcome =
        Outcome.of(
            ROOT.resolve("node-agent/src/package").resolve(script).toString(), packageFile());
    Stream<DynamicTest> checks =
        outcome.lines().stream()
            .filter(line -> line.startsWith("ok - ") || line.startsWith("not ok - "))
            .map(line ->
                dynamicTest(
                    line.substring(line.indexOf("- ") + 2),
                    () -> assertThat(line).startsWith("ok")));
    DynamicTest end =
        dynamicTest(
            script + " runs to its end",
            () -> assertThat(outcome.lastLineOfSuccess()).contains(lastLine));
    return Stream.concat(checks, Stream.of(end));
  }

  /** Runs a command that must succeed, and returns the last line of its output. */
  static String run(String... command) throws IOException, InterruptedException {
    return Outcome.of(command).lastLineOfSuccess();
  }

  private record Outcome(int exitCode, List<String> lines) {
    static Outcome of(String... command) throws IOException, InterruptedException {
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder.environment().put("REGENT_SKIP_BUILD", "1");
      builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Outcome(process.waitFor(), output.lines().toList());
    }

    String lastLineOfSuccess() {
      assertThat(exitCode).as("%s", String.join("\n", lines)).isZero();
      return lines.getLast();
    }
  }
}
