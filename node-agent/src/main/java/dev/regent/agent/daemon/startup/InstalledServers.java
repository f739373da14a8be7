package dev.regent.agent.daemon.startup;

import dev.regent.agent.engine.postgres.layout.Versions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Searches the places where distributions and source builds put PostgreSQL's binaries.
 *
 * @param root the root of the machine's file system
 */
public record InstalledServers(Path root) {
  /** The servers that are installed on this machine. */
  public static final InstalledServers LOCAL = new InstalledServers(Path.of("/"));

  private static final String SOURCE_BUILD = "(?i)(pg|postgres).*";

  private record Server(Path bin, int major) {
    boolean isSupported() {
      return major >= Versions.OLDEST && major <= Versions.NEWEST;
    }
  }

  /**
   * Returns the bin directory of the newest supported server. Versioned packages take precedence,
   * so that a source build never displaces them. If no server is supported, returns the newest
   * unsupported one, so that an error can name its version.
   */
  public Optional<Path> newest() {
    List<Server> packaged = packaged();
    Stream<Server> others =
        packaged.stream().anyMatch(Server::isSupported)
            ? Stream.empty()
            : servers(otherPrefixes(), InstalledServers::reportedMajor).stream();
    return Stream.concat(packaged.stream(), others)
        .max(Comparator.comparing(Server::isSupported).thenComparingInt(Server::major))
        .map(Server::bin);
  }

  /** Returns the bin directory of a major version, preferring its versioned package. */
  public Optional<Path> of(int major) {
    return packaged().stream()
        .filter(server -> server.major() == major)
        .findFirst()
        .or(() ->
            servers(otherPrefixes(), InstalledServers::reportedMajor).stream()
                .filter(server -> server.major() == major)
                .findFirst())
        .map(Server::bin);
  }

  private List<Server> packaged() {
    Stream<Path> packages =
        Stream.concat(
            children(root.resolve("usr/lib/postgresql"), "\\d\\d"),
            children(root.resolve("usr"), "pgsql-\\d\\d"));
    return servers(packages, InstalledServers::majorInName);
  }

  /**
   * Returns the installation prefixes whose path does not reliably give the version: /usr, which
   * Red Hat's own package uses, and source builds, which may have a subdirectory for each version.
   */
  private Stream<Path> otherPrefixes() {
    Stream<Path> builds =
        Stream.of("usr/local", "opt")
            .flatMap(parent -> children(root.resolve(parent), SOURCE_BUILD))
            .flatMap(build -> Stream.concat(Stream.of(build), children(build, ".*\\d.*")));
    return Stream.concat(Stream.of(root.resolve("usr"), root.resolve("usr/local")), builds);
  }

  /**
   * Returns the servers under these prefixes. It tests for the {@code postgres} binary, because a
   * client package also creates a bin directory.
   */
  private static List<Server> servers(
      Stream<Path> prefixes, Function<Path, Optional<Integer>> version) {
    return prefixes
        .filter(prefix -> Files.isExecutable(prefix.resolve("bin/postgres")))
        .flatMap(prefix ->
            version.apply(prefix).map(major -> new Server(prefix.resolve("bin"), major)).stream())
        .toList();
  }

  private static Optional<Integer> majorInName(Path prefix) {
    return Optional.of(Integer.valueOf(prefix.getFileName().toString().replace("pgsql-", "")));
  }

  private static Optional<Integer> reportedMajor(Path prefix) {
    try {
      return PostgresPrograms.major(PostgresPrograms.version(prefix.resolve("bin"), "postgres"));
    } catch (IOException cannotRun) {
      return Optional.empty();
    }
  }

  /** Lists the matching entries of a directory by name. A missing directory has none. */
  public static Stream<Path> children(Path parent, String pattern) {
    try (Stream<Path> all = Files.list(parent)) {
      return all
          .filter(one -> one.getFileName().toString().matches(pattern))
          .sorted()
          .toList()
          .stream();
    } catch (IOException missing) {
      return Stream.empty();
    }
  }
}
