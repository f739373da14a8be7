package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.LibraryList;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.config.settings.parameters.SettingValues;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Warns while the server lacks the current commit library, unless the operator turned it off. */
public record CommitLibraryCheck(ServerContext server) implements PeriodicChecks.Check {
  /**
   * Selects whether the library is loaded, and the value of its setting. PostgreSQL lists the
   * setting in pg_settings only if the library has defined it.
   */
  private static final String STATE =
      "SELECT EXISTS (SELECT FROM pg_settings WHERE name = ?), current_setting(?, true),"
          + " current_setting('session_preload_libraries') ~ 'regent_commit[.]so'";

  /** The version in regent_commit.c. */
  private static final int VERSION = 1;

  private static final String IS_CURRENT =
      "SELECT current_setting('regent.library_version', true)::int >= ?";

  private static final String RISK =
      "a failover can lose rows of subscriptions, repeat the numbers of sequences, and leave"
          + " logical consumers with changes that it has discarded. ";
  private static final String OUTDATED =
      "PostgreSQL runs with the commit library of an earlier release, so "
          + RISK
          + "Load the current one with regent restart once the cluster is redundant";

  private static final String ADOPTED =
      "PostgreSQL has not been restarted since its adoption, so only its new sessions have the"
          + " commit library, and "
          + RISK
          + "Run regent switchover once the cluster is redundant";

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    String setting = ServerParameters.PROTECT_COMMITS;
    List<String> state = session.row(STATE, setting, setting);
    boolean isLoaded = state.get(0).equals("t");
    boolean isAdopted = state.get(2).equals("t");
    boolean fine =
        SettingValues.same(state.get(1), "off")
            || (isLoaded && !isAdopted && session.isTrue(IS_CURRENT, VERSION));
    server
        .warnings()
        .set(
            WarningCode.COMMIT_LIBRARY,
            fine
                ? Optional.empty()
                : Optional.of(isAdopted ? ADOPTED : isLoaded ? OUTDATED : missing()));
  }

  private String missing() throws IOException {
    return "PostgreSQL runs without the commit library, so a failover can lose a commit that a"
        + " client canceled and then saw succeed, and commits can wait for a running checkpoint."
        + " Also, "
        + RISK
        + new CommitLibrary(server)
            .failure()
            .map(Quote::forMessage)
            .map("It could not be loaded: %s. See regent explain commit-library"::formatted)
            .orElse("Load it with regent restart once the cluster is redundant");
  }

  /**
   * Returns the name, the running value and the next value of {@code shared_preload_libraries} if
   * the operator has changed it. PostgreSQL cannot detect that change itself, because Regent
   * overrides the operator's list in order to add the commit library.
   */
  public Optional<List<String>> pendingLibraries(SqlSession session) throws JobFailed {
    String running =
        LibraryList.withoutCommitLibrary(session.value("SHOW shared_preload_libraries"));
    String next = new CommitLibrary(server).operatorsLibraries(session);
    return running.equals(next)
        ? Optional.empty()
        : Optional.of(List.of(CommitLibrary.PRELOAD, running, next));
  }
}
