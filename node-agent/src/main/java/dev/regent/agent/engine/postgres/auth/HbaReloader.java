package dev.regent.agent.engine.postgres.auth;

import dev.regent.agent.engine.postgres.hba.HbaFile;
import dev.regent.agent.engine.postgres.hba.HbaRules;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.FileWatch;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Keeps the operator's {@code pg_hba.conf} rules in force. When the {@code pg_hba.conf} in the data
 * directory or a file that it refers to changes, the server validates the new rules. Valid rules
 * take effect automatically, and invalid ones raise a warning.
 *
 * <p>The last valid rules are kept beside the file and used whenever a server opens, so a mistake
 * locks no client out.
 */
public final class HbaReloader implements PeriodicChecks.Check {

  /**
   * Included files are not watched, so rules that refer to other files are read again after this
   * many runs of the check.
   */
  private static final int QUIET_ROUNDS = 3;

  private static final int QUIET_ROUNDS_WITHOUT_INCLUDES = 60;
  private static final Pattern NAMES_A_FILE = Pattern.compile("(?m)^[ \\t]*+(?!#).*(@|include)");

  private final ServerContext server;
  private final FileWatch watch;
  private Set<String> lastAddresses = Set.of();
  private int quietRounds;

  /**
   * The rules that the previous run read. Two runs must agree, because a file may be half written.
   */
  private Optional<HbaRules> seen = Optional.empty();

  private Optional<HbaRules> judged = Optional.empty();
  private boolean good;
  private boolean loaded;

  public HbaReloader(ServerContext server) {
    this.server = server;
    this.watch = new FileWatch(server.files(), InstantSource.system());
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    HbaFile access = server.config().access();
    Layout layout = server.layout();
    Set<String> addresses = server.addresses().all();
    if (watch.mayHaveChanged(
            layout.sharedRules(),
            layout.userRules(),
            layout.keptUserRules(),
            layout.hba(),
            layout.poolerMarker())
        || !addresses.equals(lastAddresses)) {
      quietRounds = 0;
    }
    if (quietRounds > 0) {
      quietRounds--;
      return;
    }
    HbaRules now = access.written();
    boolean settled = seen.filter(now::saysTheSameAs).isPresent();
    seen = Optional.of(now);
    if (settled && (judged.filter(now::saysTheSameAs).isEmpty() || isForgotten(now))) {
      judge(session, now);
      judged = seen;
    }
    if (access.refresh() || !isLoaded(session)) {
      session.run("SELECT pg_reload_conf()");
    }
    loaded = true;
    lastAddresses = addresses;
    quietRounds = settled ? quietRoundsFor(access.source()) : 0;
  }

  private int quietRoundsFor(Path file) throws IOException {
    return NAMES_A_FILE.matcher(server.files().read(file).orElse("")).find()
        ? QUIET_ROUNDS
        : QUIET_ROUNDS_WITHOUT_INCLUDES;
  }

  /**
   * Returns whether these rules were found valid but are not the saved last valid rules. That
   * happens when cluster-wide rules were in force for a while, because putting those in force
   * overwrites the saved rules.
   */
  private boolean isForgotten(HbaRules now) throws IOException {
    return good && !server.config().access().keeps(now);
  }

  /**
   * Returns whether the server has loaded the current file. The previous daemon may have died
   * between writing the file and reloading it.
   */
  private boolean isLoaded(SqlSession session) throws JobFailed, IOException {
    Instant written = server.files().modified(server.layout().hba());
    return loaded || session.isTrue(ServerContext.LOADED_SINCE, written);
  }

  private void judge(SqlSession session, HbaRules now) throws JobFailed, IOException {
    HbaFile access = server.config().access();
    Optional<String> error = problem(session, now);
    good = error.isEmpty();
    if (good) {
      access.keep(now);
    }
    server
        .warnings()
        .set(
            WarningCode.PG_HBA,
            error.map(wrong ->
                wrong
                    + "; the previous rules stay in force, also for a new primary; correct the"
                    + " file, no reload is needed"));
  }

  /**
   * Has the server validate rules without putting them in force, and returns the error, if any.
   * Only one validation runs at a time.
   */
  public synchronized Optional<String> problem(SqlSession session, HbaRules rules)
      throws JobFailed, IOException {
    return rules.areNone()
        ? Optional.of("there is no rule, so no client could log in")
        : error(session, rules);
  }

  private Optional<String> error(SqlSession session, HbaRules rules) throws JobFailed, IOException {
    HbaFile access = server.config().access();
    HbaFile.Offer offer = access.offer(rules);
    try {
      return error(session, rules, offer.text());
    } finally {
      access.takeBack(offer);
    }
  }

  /**
   * Returns the first error that the server finds in these rules, which must already be written to
   * its pg_hba.conf. A line for which {@code pg_hba_file_rules} shows both an error and a
   * connection type is ignored. The server accepts such a line although it can never match, for
   * example a {@code hostssl} rule while TLS is off.
   */
  static Optional<String> error(SqlSession session, HbaRules rules, String text) throws JobFailed {
    List<List<String>> wrong =
        session.rows(
            "SELECT line_number, error FROM pg_hba_file_rules"
                + " WHERE error IS NOT NULL AND type IS NULL ORDER BY line_number LIMIT 1");
    if (wrong.isEmpty()) {
      return Optional.empty();
    }
    String line =
        text.lines().skip(Integer.parseInt(wrong.getFirst().get(0)) - 1L).findFirst().orElse("");
    String place =
        rules.rules().stream()
            .filter(rule -> rule.text().equals(line))
            .findFirst()
            .map(rule -> "%s, line %d".formatted(rule.file(), rule.line()))
            .orElse("pg_hba.conf");
    return Optional.of(place + ": " + wrong.getFirst().get(1));
  }
}
