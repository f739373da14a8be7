package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.RawText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds out whether this node's PostgreSQL can preload a library.
 *
 * <p>It starts a postmaster in a scratch directory that has only a control file, and has it preload
 * the library and then one that does not exist. The postmaster always fails before it opens a
 * socket or allocates shared memory, and its error shows how far it came.
 */
record LibraryProbe(ServerContext server) {
  private static final String MISSING = "regent_probe_passed";
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Returns PostgreSQL's reason if the library cannot be loaded. */
  Optional<String> refusal(Path library) throws IOException {
    List<String> command =
        List.of(
            server.settings().program("postgres"),
            "-D",
            scratchDirectory().toString(),
            "--config_file=/dev/null",
            "--lc_messages=C",
            // These settings must be at least twice the WAL segment size in the control file.
            "--min_wal_size=2GB",
            "--max_wal_size=2GB",
            "--shared_preload_libraries=" + Quote.name(library.toString()) + "," + MISSING);
    String output;
    try {
      output = server.helpers().run(Tool.other("library-probe"), command, LIMIT);
    } catch (JobFailed expected) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException(expected.getMessage());
      }
      output = String.valueOf(expected.getMessage());
    }
    return output.contains(MISSING)
        ? Optional.empty()
        : Optional.of(output.replaceFirst("(?s).*?FATAL: +([^\n]*).*", "$1"));
  }

  private Path scratchDirectory() throws IOException {
    PostgresFiles files = server.files();
    Path scratch = server.layout().run().resolve("library-probe");
    files.makeDirectory(scratch);
    files.makeDirectory(scratch.resolve("global"));
    files.deleteUnsynced(scratch.resolve("postmaster.pid"));
    for (String name : List.of("PG_VERSION", "global/pg_control")) {
      byte[] content = files.readBytes(server.layout().data().resolve(name));
      files.replaceIfDifferent(scratch.resolve(name), RawText.decode(content));
    }
    return scratch;
  }
}
