package dev.regent.simulation.systemd;

import dev.regent.simulation.harness.os.Shell;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The Debian packages that the suite installs. A system property can name a ready one. */
public final class Packages {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** The commit of release 0.2.0. */
  private static final String PREVIOUS_RELEASE = "a4e51eff";

  private static final Duration LIMIT = Duration.ofMinutes(12);

  private Packages() {}

  /** Returns the package of this checkout, or {@code regent.package}. */
  public static Path current() {
    return named("regent.package").orElseGet(() -> build(ROOT, "1"));
  }

  /** Returns the previous release, built from the history, or {@code regent.package.previous}. */
  static Path previous(Path directory) {
    return named("regent.package.previous")
        .orElseGet(() -> {
          String clone = directory.toString();
          run("git", "clone", "--quiet", "--shared", "--no-checkout", ROOT.toString(), clone);
          run("git", "-C", clone, "checkout", "--quiet", PREVIOUS_RELEASE);
          return build(directory, "0");
        });
  }

  private static Optional<Path> named(String property) {
    return Optional.ofNullable(System.getProperty(property)).map(ROOT::resolve);
  }

  private static Path build(Path checkout, String skipBuild) {
    String output =
        run(
            "env",
            "REGENT_SKIP_BUILD=" + skipBuild,
            "JAVA_HOME=" + System.getProperty("java.home"),
            checkout.resolve("regent").toString(),
            "package",
            "deb");
    return Path.of(output.lines().toList().getLast());
  }

  private static String run(String... command) {
    return Shell.run(String.join(" ", command), List.of(command), "", LIMIT);
  }
}
