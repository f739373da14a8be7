package dev.regent.agent.postgres.backup;

import dev.regent.protocol.text.Secrets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A pgBackRest repository with its secrets.
 *
 * @param id by which the ledger refers to it
 * @param place an absolute directory, or {@code s3://bucket/prefix}
 * @param options pgBackRest's own options, which include keys and the passphrase
 */
public record Repository(
    String id, String place, String stanza, SortedMap<String, String> options) {
  /** The size limit of the options. */
  public static final int MAX_OPTIONS_CHARACTERS = 8192;

  public static final Pattern ID = Pattern.compile("[0-9a-f]{32}");
  public static final Pattern STANZA = Pattern.compile("\\w[\\w-]{0,62}");

  private static final String PATH = "(?:/(?!\\.\\.?(?:/|$))[\\w.@+=,:~-]+)";
  private static final Pattern DIRECTORY = Pattern.compile(PATH + "+");
  private static final Pattern S3 = Pattern.compile("s3://([a-z0-9][a-z0-9.-]+)(" + PATH + "*)");
  private static final int MAX_PLACE_CHARACTERS = 400;

  /** Others are Regent's to set, or would discard WAL, as {@code archive-push-queue-max} does. */
  private static final Pattern ALLOWED =
      Pattern.compile(
          "repo1-(s3-(?!bucket)[a-z-]+|storage-[a-z-]+|cipher-(type|pass)|bundle[a-z-]*|block)"
              + "|compress-(type|level)|process-max|buffer-size|(io|archive|db|protocol)-timeout");

  private static final Pattern OPTION = Pattern.compile("([a-z][a-z0-9-]{0,60}) *= *(\\P{Cc}+)");
  private static final String PASSPHRASE = "repo1-cipher-pass";

  /** Checks what an administrator gave, and gives it a new ID. */
  public static Repository of(String place, String stanza, String options) throws BackupFailed {
    byte[] id = new byte[16];
    new SecureRandom().nextBytes(id);
    return of(HexFormat.of().formatHex(id), place, stanza, options);
  }

  /**
   * Checks a repository that already has an ID.
   *
   * @param options lines of {@code name=value}, as in pgbackrest.conf
   */
  public static Repository of(String id, String place, String stanza, String options)
      throws BackupFailed {
    String plain = place.replaceFirst("(?<=[^/])/$", "");
    boolean isPlace =
        plain.length() <= MAX_PLACE_CHARACTERS
            && (DIRECTORY.matcher(plain).matches() || S3.matcher(plain).matches());
    require(
        isPlace,
        "the repository must be an absolute directory, such as /mnt/backups, or s3://BUCKET/PREFIX,"
            + " without spaces, quotes or keys");
    require(
        STANZA.matcher(stanza).matches(),
        "the stanza must have 1 to 63 letters, digits, underscores or hyphens");
    require(ID.matcher(id).matches(), "the repository's id must have 32 hexadecimal digits");
    Repository repository = new Repository(id, plain, stanza, parse(options));
    repository.requireComplete();
    return repository;
  }

  /** Errors quote no value and no malformed line, because either may be a secret. */
  private static SortedMap<String, String> parse(String text) throws BackupFailed {
    require(
        text.length() <= MAX_OPTIONS_CHARACTERS,
        "the options are longer than %d characters".formatted(MAX_OPTIONS_CHARACTERS));
    SortedMap<String, String> options = new TreeMap<>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int index = 0; index < lines.size(); index++) {
      String line = lines.get(index);
      if (line.isEmpty() || line.startsWith("#") || line.equals("[global]")) {
        continue;
      }
      Matcher option = OPTION.matcher(line);
      require(option.matches(), "line %d of the options is not NAME=VALUE".formatted(index + 1));
      require(
          ALLOWED.matcher(option.group(1)).matches(),
          ("line %d of the options sets something that Regent sets itself or does not support;"
                  + " regent help backup lists the options")
              .formatted(index + 1));
      require(
          options.put(option.group(1), option.group(2)) == null,
          "the options set %s twice".formatted(option.group(1)));
    }
    return Collections.unmodifiableSortedMap(options);
  }

  private void requireComplete() throws BackupFailed {
    List<String> needed = new ArrayList<>();
    if (directory().isEmpty()) {
      needed.addAll(List.of("repo1-s3-endpoint", "repo1-s3-region"));
      if (options.getOrDefault("repo1-s3-key-type", "shared").equals("shared")) {
        needed.addAll(List.of("repo1-s3-key", "repo1-s3-key-secret"));
      }
    }
    if (!options.getOrDefault("repo1-cipher-type", "none").equals("none")) {
      needed.add(PASSPHRASE);
    }
    needed.removeAll(options.keySet());
    require(
        needed.isEmpty(),
        "this repository needs %s; write them into a file and name it with --options-file"
            .formatted(String.join(", ", needed)));
  }

  private static void require(boolean holds, String otherwise) throws BackupFailed {
    if (!holds) {
      throw new BackupFailed(otherwise);
    }
  }

  /** Empty for S3. */
  public Optional<Path> directory() {
    return place.startsWith("/") ? Optional.of(Path.of(place)) : Optional.empty();
  }

  /** Everything that pgBackRest needs to reach it. A passphrase alone turns encryption on. */
  SortedMap<String, String> configuration() {
    SortedMap<String, String> all = new TreeMap<>(options);
    Matcher bucket = S3.matcher(place);
    if (bucket.matches()) {
      all.put("repo1-type", "s3");
      all.put("repo1-s3-bucket", bucket.group(1));
      all.put("repo1-path", bucket.group(2).isEmpty() ? "/" : bucket.group(2));
    } else {
      all.put("repo1-path", place);
    }
    if (options.containsKey(PASSPHRASE)) {
      all.putIfAbsent("repo1-cipher-type", "aes-256-cbc");
    }
    return all;
  }

  /** The form in which it is stored and passed between data nodes. It contains the secrets. */
  public String stored() {
    return String.join("\n", id, place, stanza, lines(options));
  }

  /** Reads the form that {@link #stored} returns. */
  public static Repository fromStored(String text) throws BackupFailed {
    String[] parts = text.split("\n", 4);
    require(parts.length == 4, "the stored description of the repository is incomplete");
    return of(parts[0], parts[1], parts[2], parts[3]);
  }

  /** Writes options as pgbackrest.conf has them. */
  public static String lines(Map<String, String> options) {
    return options.entrySet().stream()
        .map(option -> option.getKey() + "=" + option.getValue() + "\n")
        .collect(Collectors.joining());
  }

  /** Removes this repository's keys and passphrase from a text that pgBackRest wrote. */
  String hideSecrets(String text) {
    String hidden = text;
    for (var option : options.entrySet()) {
      if (option.getKey().matches(".*-(key|secret|token|pass)")) {
        hidden = hidden.replace(option.getValue(), Secrets.HIDDEN);
      }
    }
    return hidden;
  }

  @Override
  public String toString() {
    return "%s (stanza %s)".formatted(place, stanza);
  }
}
