package dev.regent.agent.engine.postgres.backup;

import java.util.List;
import java.util.regex.Pattern;

/** Puts the likely cause, in an operator's words, in front of one of pgBackRest's errors. */
final class PgBackRestErrors {
  private static final int MAX_CHARACTERS = 700;

  private record Cause(Pattern sign, String text) {
    Cause(String sign, String text) {
      this(Pattern.compile(sign), text);
    }
  }

  private static final List<Cause> CAUSES =
      List.of(
          new Cause(
              "CryptoError|FormatError\\] unable to load info file",
              "the repository has another passphrase, or none; check repo1-cipher-pass"),
          new Cause("No space left on device|Disk quota exceeded", "a volume is full"),
          new Cause("Read-only file system", "the repository is read-only"),
          new Cause(
              "remote-\\d+ process on",
              "pgBackRest failed on the standby; check that PostgreSQL's user"
                  + " can log in there by SSH"),
          new Cause("Permission denied", "PostgreSQL's operating system user lacks a permission"),
          new Cause(
              "HTTP request failed with 40[13]",
              "the storage server denies access; check the keys, and that they may write"),
          new Cause("NoSuchBucket", "the bucket does not exist"),
          new Cause("ContainerNotFound", "the container does not exist"),
          new Cause(
              "unable to verify certificate|unable to find hostname",
              "the storage server's certificate is not trusted; check repo1-storage-ca-file"),
          new Cause(
              "unable to connect to '(?!dbname)|unable to get address|timeout connecting",
              "the repository cannot be reached"));

  private PgBackRestErrors() {}

  /** Explains the standard error of a failed command. */
  static String explain(Repository repository, String errors) {
    String error = errors.substring(Math.max(0, errors.indexOf("ERROR: ")));
    String said =
        repository
            .hideSecrets(error)
            .replaceFirst("(?s)\\*\\*\\* (Path|Request Headers).*", "")
            .replaceFirst("^ERROR: \\[\\d+\\]: ", "")
            .replaceAll("[^\\p{Graph}]+", " ")
            .strip();
    return CAUSES.stream()
            .filter(cause -> cause.sign().matcher(error).find())
            .map(cause -> cause.text() + ". ")
            .findFirst()
            .orElse("")
        + "pgBackRest reports: "
        + said.substring(0, Math.min(said.length(), MAX_CHARACTERS));
  }
}
