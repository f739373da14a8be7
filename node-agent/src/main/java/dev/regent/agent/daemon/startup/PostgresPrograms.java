package dev.regent.agent.daemon.startup;

import dev.regent.agent.os.Account;
import dev.regent.agent.postgres.layout.Versions;
import dev.regent.agent.process.Commands;
import dev.regent.config.settings.local.EngineKind;
import dev.regent.config.settings.local.LocalPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the programs of PostgreSQL. */
public final class PostgresPrograms {
  private static final Pattern MAJOR = Pattern.compile("PostgreSQL\\) (\\d{1,4})");
  private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

  private static final Duration VERSION_LIMIT = Duration.ofSeconds(30);

  private PostgresPrograms() {}

  /**
   * The configured directory, or the newest supported version that is installed.
   *
   * @throws Refused when there is no postgres in it
   */
  public static Path find(LocalPostgres postgres) throws Refused {
    Optional<Path> directory = postgres.binDirectory().map(Path::of).or(PostgresPrograms::newest);
    if (postgres.container().isPresent()) {
      return directory.orElseThrow();
    }
    if (postgres.engine() == EngineKind.OPENGAUSS) {
      return directory
          .filter(bin -> Files.isExecutable(bin.resolve("gaussdb")))
          .orElseThrow(() ->
              new Refused(
                  "no gaussdb in %s; set bin-directory to GAUSSHOME/bin"
                      .formatted(directory.orElseThrow())));
    }
    if (directory.isEmpty() || !Files.isExecutable(directory.get().resolve("postgres"))) {
      throw new Refused(
          "no PostgreSQL server is installed at %s; install versions 13 to 18 (Debian, Ubuntu:"
                  .formatted(directory.orElse(DEBIAN))
              + " apt-get install postgresql) or set bin-directory");
    }
    return directory.get();
  }

  /**
   * What {@code postgres --version} prints. It never runs as root, because the binaries or their
   * libraries may belong to PostgreSQL's user.
   */
  public static String version(Path directory, String osUser) throws IOException {
    List<String> command = new ArrayList<>(accountOrNobody(osUser).detachedPrefix());
    command.addAll(List.of(directory.resolve("postgres").toString(), "--version"));
    return Commands.output(command, VERSION_LIMIT).strip();
  }

  /** What {@code pgbackrest version} prints as PostgreSQL's user. */
  public static String pgBackRestVersion(String osUser) throws IOException {
    List<String> command = new ArrayList<>(accountOrNobody(osUser).detachedPrefix());
    command.addAll(List.of("pgbackrest", "version"));
    return Commands.output(command, VERSION_LIMIT).strip();
  }

  private static Account accountOrNobody(String osUser) {
    try {
      return Account.named(osUser);
    } catch (IOException notCreatedYet) {
      return Account.UNPRIVILEGED;
    }
  }

  /** The major version in that; empty when it is something else. */
  public static Optional<Integer> major(String version) {
    Matcher major = MAJOR.matcher(version);
    return major.find() ? Optional.of(Integer.valueOf(major.group(1))) : Optional.empty();
  }

  /**
   * The newest supported server that Debian's or Ubuntu's packages installed. Without one, the
   * newest of the others, so that the error can name its version.
   */
  public static Optional<Path> newest() {
    return newestIn(DEBIAN);
  }

  static Optional<Path> newestIn(Path installed) {
    try (Stream<Path> versions = Files.list(installed)) {
      return versions
          .map(version -> version.getFileName().toString())
          .filter(version -> version.matches("[0-9]{2}"))
          // A client package makes such a directory, too.
          .filter(version -> Files.isExecutable(installed.resolve(version, "bin", "postgres")))
          .max(
              Comparator.comparing(PostgresPrograms::isSupported)
                  .thenComparing(Comparator.naturalOrder()))
          .map(version -> installed.resolve(version, "bin"));
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  private static boolean isSupported(String version) {
    int major = Integer.parseInt(version);
    return major >= Versions.OLDEST && major <= Versions.NEWEST;
  }
}
