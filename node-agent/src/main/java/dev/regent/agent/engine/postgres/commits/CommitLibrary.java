package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.LibraryList;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.process.Failure;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.config.settings.parameters.SettingValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Adds the commit library to the libraries that a starting server preloads (S6). If this node's
 * binaries cannot load it, the server starts without it, and {@link CommitLibraryCheck} says why.
 *
 * <p>Nothing in the data directory names the library, so a backup starts without Regent.
 */
public record CommitLibrary(ServerContext server) {
  public static final String PRELOAD = "shared_preload_libraries";

  /** Returns the libraries that the operator's files name for a running server's next start. */
  public String operatorsLibraries(SqlSession session) throws JobFailed {
    return LibraryList.withoutCommitLibrary(
        session.value(
            "SELECT (SELECT setting FROM pg_file_settings"
                + " WHERE lower(name) = ? AND sourcefile <> ? ORDER BY seqno DESC LIMIT 1)",
            PRELOAD,
            server.layout().preloadSettings().toString()));
  }

  /**
   * Clears the library list of the last start, and the file that says why the commit library could
   * not be loaded then. Call this before the settings for a start are written.
   */
  public void reset() throws IOException {
    server.files().replaceIfDifferent(server.layout().preloadSettings(), "");
    server.files().deleteUnsynced(server.layout().sessionLibrarySettings());
    server.files().deleteUnsynced(failureNote());
  }

  /**
   * Returns the value of {@code shared_preload_libraries} for the server's command line, where it
   * wins over ALTER SYSTEM. The map is empty if the configured value needs no change. The value is
   * also written to a configuration file, because PostgreSQL would otherwise log a difference at
   * each reload.
   */
  public Map<String, String> prepare(int major) throws JobFailed, IOException {
    if (isOff()) {
      return Map.of();
    }
    String own = server.startValue(PRELOAD);
    String all =
        loadable(major)
            .map(file -> LibraryList.withCommitLibrary(own, file))
            .orElse(LibraryList.withoutCommitLibrary(own));
    if (all.equals(own)) {
      return Map.of();
    }
    String line = PRELOAD + " = " + Quote.setting(all) + "\n";
    server.files().replaceIfDifferent(server.layout().preloadSettings(), line);
    return Map.of(PRELOAD, all);
  }

  /** Returns whether the operator has turned the library off by name. */
  public boolean isOff() throws JobFailed, IOException {
    return SettingValues.same(server.startValue(ServerParameters.PROTECT_COMMITS), "off");
  }

  /** Returns why the last start went ahead without the library, if it could not be loaded. */
  Optional<String> failure() throws IOException {
    return server.files().read(failureNote());
  }

  private Optional<Path> loadable(int major) throws IOException {
    try {
      return Optional.of(new LibraryInstaller(server.settings(), major).install());
    } catch (IOException failed) {
      server.files().replaceIfDifferent(failureNote(), Failure.describe(failed));
      return Optional.empty();
    }
  }

  private Path failureNote() {
    return server.layout().run().resolve("commit-library.failed");
  }
}
