package dev.regent.simulation.systemd;

import dev.regent.simulation.harness.os.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The Debian packages that the suite installs. A system property can name a ready one. */
public final class Packages {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** The commit of release 0.3.0. */
  private static final String PREVIOUS_RELEASE = "0939a435";

  private static final Duration LIMIT = Duration.ofMinutes(12);

  private Packages() {}

  /** Returns the package of this checkout, or {@code regent.package}. */
  public static Path current() {
    return named("regent.package")
        .orElseGet(() -> build(ROOT, List.of("REGENT_SKIP_BUILD=1"), List.of("deb")));
  }

  /** Builds a package of this checkout, and moves it into a new directory. */
  static Path buildInto(Path directory, List<String> environment, String... arguments)
      throws IOException {
    List<String> all =
        Stream.concat(Stream.of("REGENT_SKIP_BUILD=1"), environment.stream()).toList();
    Path built = build(ROOT, all, List.of(arguments));
    return Files.move(built, Files.createDirectory(directory).resolve(built.getFileName()));
  }

  /** Returns the previous release, built from the history, or {@code regent.package.previous}. */
  static Path previous(Path directory) {
    return named("regent.package.previous")
        .orElseGet(() -> {
          String clone = directory.toString();
          run("git", "clone", "--quiet", "--shared", "--no-checkout", ROOT.toString(), clone);
          run("git", "-C", clone, "checkout", "--quiet", PREVIOUS_RELEASE);
          return build(directory, List.of("REGENT_SKIP_BUILD=0"), List.of("deb"));
        });
  }

  static Optional<Path> named(String property) {
    return Optional.ofNullable(System.getProperty(property)).map(ROOT::resolve);
  }

  private static Path build(Path checkout, List<String> environment, List<String> arguments) {
    List<String> command =
        new ArrayList<>(List.of("env", "JAVA_HOME=" + System.getProperty("java.home")));
    command.addAll(environment);
    command.addAll(List.of(checkout.resolve("regent").toString(), "package"));
    command.addAll(arguments);
    String output = run(command.toArray(String[]::new));
    return Path.of(output.lines().toList().getLast());
  }

  private static String run(String... command) {
    return Shell.run(String.join(" ", command), List.of(command), "", LIMIT);
  }
}
