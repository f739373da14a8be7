package dev.regent.agent.engine.postgres.backup;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The kinds of storage for a repository, with the form of their addresses. */
enum Storage {
  POSIX("(?=/)"),
  S3("s3://([a-z0-9][a-z0-9.-]+)", "bucket"),
  AZURE("azure://([a-z0-9][a-z0-9-]+)", "container"),
  GCS("gc?s://([a-z0-9][a-z0-9._-]+)", "bucket"),
  SFTP("sftp://(\\w[\\w.-]*)", "host");

  private static final String PATH = "(?<path>(?:/(?!\\.\\.?(?:/|$))[\\w.@+=,:~-]+)*)";
  private static final int MAX_CHARACTERS = 400;

  private final Pattern address;
  private final String container;

  Storage(String start) {
    this(start, "");
  }

  Storage(String start, String container) {
    this.address = Pattern.compile(start + PATH);
    this.container = container;
  }

  static Optional<Storage> of(String place) {
    return Stream.of(values())
        .filter(kind -> place.length() <= MAX_CHARACTERS && kind.address.matcher(place).matches())
        .findFirst();
  }

  /** Returns pgBackRest's options for an address of this kind. */
  Map<String, String> options(String place) {
    MatchResult parts = address.matcher(place).results().findFirst().orElseThrow();
    String path = parts.group("path").isEmpty() ? "/" : parts.group("path");
    return this == POSIX
        ? Map.of("repo1-path", path)
        : Map.of("repo1-path", path, "repo1-type", type(), option(container), parts.group(1));
  }

  /**
   * Removes the options that make up a repository's address from the map, and returns that address
   * if it is valid.
   */
  static Optional<String> takeAddress(Map<String, String> options) {
    String type = Objects.requireNonNullElse(options.remove("repo1-type"), POSIX.type());
    String path = Objects.requireNonNullElse(options.remove("repo1-path"), "");
    return Stream.of(values())
        .filter(kind -> kind.type().equals(type) && path.startsWith("/"))
        .findFirst()
        .flatMap(kind ->
            kind == POSIX
                ? Optional.of(path)
                : Optional.ofNullable(options.remove(kind.option(kind.container)))
                    .map(name -> type + "://" + name + path))
        .map(place -> place.replaceFirst("/$", ""))
        .filter(place -> of(place).isPresent());
  }

  /** Returns the options without which pgBackRest cannot log in. */
  List<String> required(Map<String, String> options) {
    boolean hasKey =
        options.getOrDefault(option("key-type"), "shared").matches("shared|sas|service|token");
    List<String> names =
        switch (this) {
          case POSIX -> List.of();
          case S3 -> List.of("endpoint", "region", "key", "key-secret");
          case AZURE -> List.of("account", "key");
          case GCS -> List.of("key");
          case SFTP -> List.of("host-user", "private-key-file");
        };
    return names.stream()
        .filter(name -> hasKey || !name.startsWith("key"))
        .map(this::option)
        .toList();
  }

  private String option(String name) {
    return "repo1-%s-%s".formatted(type(), name);
  }

  private String type() {
    return name().toLowerCase(Locale.ROOT);
  }
}
