package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.RawText;
import dev.regent.agent.linux.process.Failure;
import dev.regent.config.settings.parameters.ServerParameters;
import dev.regent.config.settings.parameters.SettingValues;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Adds the commit library to the libraries that a starting server preloads (S6). If this node's
 * binaries cannot load it, the server starts without it, and {@link CommitLibraryCheck} says why.
 *
 * <p>Nothing in the data directory names the library, so a backup starts without Regent.
 */
public record CommitLibrary(ServerContext server) {
  public static final String PRELOAD = "shared_preload_libraries";

  private static final Pattern ENTRY =
      Pattern.compile(
          "(^|,)\\s*(\"([^\"]|\"\")*regent_commit\\.so\"|[^\",]*regent_commit\\.so)\\s*(?=,|$)");

  /**
   * Returns a value of {@code shared_preload_libraries} without the commit library, which leaves
   * the operator's own libraries.
   */
  static String withoutIt(String libraries) {
    return ENTRY.matcher(libraries).replaceAll("").replaceFirst("^,", "").strip();
  }

  /** Returns the libraries that the operator's files name for a running server's next start. */
  public String operatorsLibraries(SqlSession session) throws JobFailed {
    return withoutIt(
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
    server.files().deleteUnsynced(failureNote());
  }

  /**
   * Returns the value of {@code shared_preload_libraries} for the server's command line, where it
   * wins over ALTER SYSTEM. The map is empty if the configured value needs no change. The value is
   * also written to a configuration file, because PostgreSQL would otherwise log a difference at
   * each reload.
   */
  public Map<String, String> prepare(int major) throws JobFailed, IOException {
    if (SettingValues.same(server.startValue(ServerParameters.PROTECT_COMMITS), "off")) {
      return Map.of();
    }
    String own = server.startValue(PRELOAD);
    Optional<Path> library = loadable(major);
    String others = withoutIt(own);
    // The commit library comes last, because some extensions must be loaded first.
    String all =
        library
            .map(file -> (others.isBlank() ? "" : others + ",") + Quote.name(file.toString()))
            .orElse(others);
    if (all.equals(own)) {
      return Map.of();
    }
    String line = PRELOAD + " = " + Quote.setting(all) + "\n";
    server.files().replaceIfDifferent(server.layout().preloadSettings(), line);
    return Map.of(PRELOAD, all);
  }

  /** Returns why the last start went ahead without the library, if it could not be loaded. */
  Optional<String> failure() throws IOException {
    return server.files().read(failureNote());
  }

  private Optional<Path> loadable(int major) throws IOException {
    try {
      return Optional.of(install(major));
    } catch (IOException failed) {
      server.files().replaceIfDifferent(failureNote(), Failure.describe(failed));
      return Optional.empty();
    }
  }

  /**
   * Returns a path from which the server can load the library, preferably the package's own file. A
   * server in a container cannot see that file, and a source checkout has the library in a jar. In
   * those cases the library is copied to the run directory or, if it cannot be loaded there, as on
   * a volume that is mounted with noexec, beside the data directory.
   */
  private Path install(int major) throws IOException {
    ShippedLibrary shipped = new ShippedLibrary(major);
    LibraryProbe probe = new LibraryProbe(server);
    Optional<Path> packaged = shipped.file();
    if (packaged.isPresent() && probe.refusal(packaged.get()).isEmpty()) {
      return packaged.get();
    }
    String content = RawText.decode(shipped.content());
    Optional<String> refusal = Optional.empty();
    for (Path copy : List.of(server.layout().run().resolve(ShippedLibrary.FILE), besideData())) {
      server.files().replaceIfDifferent(copy, content);
      refusal = probe.refusal(copy);
      if (refusal.isEmpty()) {
        return copy;
      }
      server.files().deleteUnsynced(copy);
    }
    throw new IOException(refusal.orElseThrow());
  }

  private Path besideData() {
    return Layout.beside(server.layout().data(), "commit.so");
  }

  private Path failureNote() {
    return server.layout().run().resolve("commit-library.failed");
  }
}
