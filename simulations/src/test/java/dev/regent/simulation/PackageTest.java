package dev.regent.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What a machine installs, on one that has Debian's essential packages and nothing else. Its hosts
 * share neither network nor processes with other tests, so it runs beside them.
 */
@Tag("process")
@Tag("package")
class PackageTest {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final long MOST_BYTES = 90_000_000;

  /** Five installations, beside other tests' nodes: nine minutes on two cores. */
  @Test
  @Timeout(value = 25, unit = TimeUnit.MINUTES)
  void thePackageRunsWithoutJavaMavenAndNetwork() throws IOException, InterruptedException {
    assumeTrue(
        "root".equals(System.getProperty("user.name"))
            && Files.isExecutable(Path.of("/usr/bin/dpkg-deb"))
            && Files.isExecutable(Path.of("/usr/bin/unshare")),
        "root, Debian and namespaces are needed");

    Path made = Path.of(run(ROOT.resolve("regent").toString(), "package", "deb"));
    assertThat(Files.size(made)).isLessThan(MOST_BYTES);
    assertThat(run(ROOT.resolve("node-agent/src/package/try-install").toString(), made.toString()))
        .contains("was installed, ran, was upgraded and removed");
    assertThat(run(ROOT.resolve("node-agent/src/package/try-setup").toString(), made.toString()))
        .contains("the cell survived the loss of the first machine");
  }

  /** Gives what it printed last. */
  static String run(String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("REGENT_SKIP_BUILD", "1");
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    List<String> output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .toList();
    assertThat(process.waitFor()).as(String.join("\n", output)).isZero();
    return output.getLast();
  }
}
