package dev.regent.agent.engine.postgres;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The PostgreSQL binaries that the tests run: those of {@code -Dregent.postgresql=MAJOR}, or else
 * the newest that are installed. {@code .ci/postgresql} adds other versions.
 */
public final class Programs {
  private static final int OLDEST = 13;
  private static final int NEWEST = 19;
  private static final Path INSTALLED = Path.of("/usr/lib/postgresql");
  private static final Path BESIDE =
      Path.of(
          Optional.ofNullable(System.getenv("REGENT_POSTGRESQL_ROOTS"))
              .orElse("/var/cache/regent/postgresql"));

  private Programs() {}

  public static Path chosen() {
    String major = System.getProperty("regent.postgresql", "");
    List<Path> choice =
        major.isEmpty() ? in(INSTALLED).toList() : List.of(of(Integer.parseInt(major)));
    return choice.getLast();
  }

  /** Returns the directory of a major version's binaries, which may not exist. */
  public static Path of(int major) {
    return Stream.of(INSTALLED, BESIDE)
        .map(place -> place.resolve(Integer.toString(major)).resolve("bin"))
        .filter(Programs::areIn)
        .findFirst()
        .orElse(BESIDE.resolve(Integer.toString(major)).resolve("bin"));
  }

  /** Returns the directory of a minor release's binaries, such as 17.6, which may not exist. */
  public static Path release(String version) {
    return BESIDE.resolve(version).resolve("bin");
  }

  /** Returns the directories of all major versions on this machine. */
  public static List<Path> all() {
    return IntStream.rangeClosed(OLDEST, NEWEST)
        .mapToObj(Programs::of)
        .filter(Programs::areIn)
        .toList();
  }

  public static boolean areIn(Path bin) {
    return Files.isExecutable(bin.resolve("postgres"));
  }

  private static Stream<Path> in(Path place) {
    return IntStream.rangeClosed(OLDEST, NEWEST)
        .mapToObj(major -> place.resolve(Integer.toString(major)).resolve("bin"))
        .filter(Programs::areIn);
  }
}
