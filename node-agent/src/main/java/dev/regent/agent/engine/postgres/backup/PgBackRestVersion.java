package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A release of pgBackRest. A release refuses PostgreSQL versions that are newer than itself. */
public record PgBackRestVersion(int major, int minor) {
  private static final Pattern OUTPUT = Pattern.compile("pgBackRest (\\d{1,3})\\.(\\d{1,3})");

  /** Returns the version of the pgBackRest that this server's {@code archive_command} would run. */
  public static PgBackRestVersion installed(PostgresSettings settings) throws BackupFailed {
    List<String> command = List.of(PgBackRest.PROGRAM, "version");
    return parse(
        new PgBackRestProcess(settings, command, Duration.ofSeconds(10))
            .run(PgBackRestProcess::text)
            .output()
            .orElse(""));
  }

  /** Reads the output of {@code pgbackrest version}. */
  public static PgBackRestVersion parse(String output) throws BackupFailed {
    Matcher version = OUTPUT.matcher(output);
    if (!version.find()) {
      throw new BackupFailed("pgbackrest version printed no version; reinstall pgBackRest");
    }
    return new PgBackRestVersion(
        Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2)));
  }

  /** Explains why this release cannot back up a major version of PostgreSQL, if it cannot. */
  public Optional<String> misfit(int postgres) {
    int needed =
        switch (postgres) {
          case 19 -> 60;
          case 18 -> 55;
          case 17 -> 53;
          case 16 -> 46;
          default -> 41;
        };
    return isAtLeast(needed)
        ? Optional.empty()
        : Optional.of(
            ("pgBackRest %s is too old for PostgreSQL %d; install 2.%d or later, for example from"
                    + " the PostgreSQL project's package repository")
                .formatted(this, postgres, needed));
  }

  boolean isAtLeast(int minorOf2) {
    return major > 2 || (major == 2 && minor >= minorOf2);
  }

  @Override
  public String toString() {
    return "%d.%02d".formatted(major, minor);
  }
}
