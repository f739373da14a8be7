package dev.regent.agent.tool.doctor;

import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Warns of PgBouncer releases that have known security faults, but that Regent still agrees to run
 * as its pooler.
 */
final class PgBouncerChecks {
  private static final Pattern FAULTY =
      Pattern.compile("PgBouncer (1\\.(24\\.1|25\\.\\d+|26\\.0))\\b");

  private PgBouncerChecks() {}

  /** Judges the output of {@code pgbouncer --version}. */
  static Optional<Diagnosis> release(String output) {
    return FAULTY.matcher(output).results().findFirst().map(PgBouncerChecks::warning);
  }

  private static Diagnosis warning(MatchResult found) {
    String release = found.group(1);
    return Diagnosis.look(
        "pgbouncer",
        "in %s, an account in auth_file can log in as another (CVE-2026-107350)".formatted(release)
            + (release.equals("1.26.0")
                ? ""
                : ", and any client can crash or hang the pooler without logging in"
                    + " (CVE-2026-19888, CVE-2026-6668)")
            + "; install 1.26.1 or later, unless your distribution's package has the fixes");
  }
}
