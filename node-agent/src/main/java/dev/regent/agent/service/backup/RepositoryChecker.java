package dev.regent.agent.service.backup;

import static dev.regent.agent.engine.postgres.backup.BackupFailed.require;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.backup.RepositoryMarker;
import dev.regent.agent.engine.postgres.backup.RepositoryStore;
import dev.regent.agent.engine.postgres.backup.StanzaInfo;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.agent.linux.process.Failure;
import dev.regent.controller.http.backup.RepositoryCheck;
import dev.regent.protocol.state.DatabaseState;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Checks a new backup repository from this node, before the cluster is told to use it. */
record RepositoryChecker(ServerContext server, RepositoryStore store) {
  /**
   * The time limit of each pgBackRest call. The HTTP request that asks for the check must be
   * answered within 20 s. The first call that fails ends the check, so at most one call can time
   * out.
   */
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** Room for four WAL segments. Without it, archiving would fail at once. */
  private static final long MIN_FREE_MB = 64;

  private static final String SETTINGS =
      "SELECT current_setting('archive_mode'), current_setting('archive_command'),"
          + " (SELECT setting FROM pg_settings WHERE name = 'archive_timeout'),"
          + " coalesce(current_setting('archive_library', true), ''),"
          + " (SELECT string_agg(name, ' and ') FROM pg_file_settings"
          + "   WHERE sourcefile LIKE '%/postgresql.auto.conf'"
          + "   AND (name = 'archive_command' OR name = 'archive_mode' AND setting <> 'on'))";

  /** How this node's server archives now. */
  private record Archiving(String mode, String command, long timeoutSeconds) {}

  RepositoryCheck.Outcome run(RepositoryCheck request, DatabaseState state) {
    try {
      Repository given =
          Repository.of(request.id(), request.place(), request.stanza(), request.options());
      String passphrases =
          request.step() == RepositoryCheck.Step.FIRST
              ? new Passphrases(server, store, LIMIT).missingFrom(given)
              : "";
      Repository repository = given.withOptions(passphrases);
      boolean cancels = request.step() == RepositoryCheck.Step.CANCEL;
      if (cancels) {
        store.unstage(repository.id());
      }
      List<RepositoryCheck.Passed> parts = new ArrayList<>();
      for (Repository part : repository.parts()) {
        PgBackRest tool = PgBackRest.beside(server.settings(), part, "check").within(LIMIT);
        try {
          parts.add(step(request.step(), tool, state, parts.isEmpty()));
        } catch (BackupFailed failed) {
          throw parts.isEmpty() ? failed : failed.inSecondRepository();
        } finally {
          tool.discard();
        }
      }
      if (!cancels) {
        store.stage(repository);
      }
      // Report the repository with the oldest backup. The caller uses that backup's age to check
      // whether the retention, which applies to both repositories, would expire existing backups.
      return parts.stream()
          .filter(part -> part.oldestBackup().isPresent())
          .min(Comparator.comparing(part -> part.oldestBackup().orElseThrow()))
          .orElse(parts.getFirst())
          .with(passphrases);
    } catch (BackupFailed | JobFailed | IOException failed) {
      return new RepositoryCheck.Failed(MessageText.forReaders(Failure.describe(failed)));
    }
  }

  private RepositoryCheck.Passed step(
      RepositoryCheck.Step step, PgBackRest tool, DatabaseState state, boolean isFirst)
      throws BackupFailed, JobFailed, IOException {
    var marker = new RepositoryMarker(server, tool, "regent-check-" + tool.repository().id());
    if (step == RepositoryCheck.Step.CANCEL) {
      marker.remove();
      return new RepositoryCheck.Passed(0, Optional.empty(), "", 0, "");
    }
    Archiving archiving = archiving();
    requireProgram(tool);
    requireDirectory(tool.repository());
    StanzaInfo stanza = tool.info();
    requireOwn(tool, stanza, state);
    if (isFirst) {
      requireNoOtherArchive(archiving, tool.repository(), stanza);
    }
    switch (step) {
      case FIRST -> marker.create();
      case OTHER -> {
        require(
            marker.isVisible(),
            "this node does not see the file that the primary wrote to %s; all data nodes must"
                    .formatted(tool.repository().place())
                + " share the same storage there");
        var own = new RepositoryMarker(server, tool, marker.name() + "-other");
        own.create();
        own.remove();
      }
      case CREATE, CANCEL -> {
        marker.remove();
        tool.createStanza();
      }
    }
    return new RepositoryCheck.Passed(
        stanza.backups().size(),
        stanza.backups().stream().findFirst().map(oldest -> oldest.finished().toString()),
        archiving.mode(),
        archiving.timeoutSeconds(),
        "");
  }

  private Archiving archiving() throws BackupFailed, JobFailed {
    try (SqlSession session = server.sessions().fresh()) {
      List<String> row = session.row(SETTINGS);
      require(row.get(3).isEmpty(), "archive_library is set; remove it, and try again");
      require(
          row.get(4).isEmpty(),
          "ALTER SYSTEM has set %s, which would override Regent; use ALTER SYSTEM RESET"
              .formatted(row.get(4)));
      require(
          server.settings().extraSettings().getOrDefault("archive_mode", "on").equals("on"),
          "this node's own configuration sets archive_mode; remove it there");
      return new Archiving(row.get(0), row.get(1), Long.parseLong(row.get(2)));
    }
  }

  private void requireProgram(PgBackRest tool) throws BackupFailed, IOException {
    List<String> variables =
        server.helpers().environment().keySet().stream()
            .filter(name -> name.startsWith("PGBACKREST_"))
            .toList();
    require(
        variables.isEmpty(),
        "the daemon's environment has %s, which would override Regent; use --options-file instead"
            .formatted(String.join(", ", variables)));
    tool.requireFit(Versions.of(server.layout()));
  }

  /**
   * Requires the repository's directory to exist, be outside the data directory, and have free
   * space. pgBackRest would create a missing directory, even if its volume is not mounted.
   */
  private void requireDirectory(Repository repository) throws BackupFailed, IOException {
    if (repository.directory().isEmpty() || server.settings().container().isPresent()) {
      return;
    }
    Path directory = repository.directory().get();
    require(
        server.files().isDirectory(directory),
        "%s is not a directory that PostgreSQL's user can reach; create or mount it"
            .formatted(directory));
    require(
        !server.files().realPath(directory).startsWith(server.layout().place())
            && !directory.startsWith(server.layout().data()),
        "the repository must be outside the data directory");
    long free = Volumes.of(directory).getUsableSpace() >> 20;
    require(
        free >= MIN_FREE_MB,
        "the repository is full: %s has %d MB free; make room for the database and its WAL"
            .formatted(directory, free));
  }

  private void requireOwn(PgBackRest tool, StanzaInfo stanza, DatabaseState state)
      throws BackupFailed {
    if (stanza.systemId().isEmpty()) {
      return;
    }
    String advice = "; choose another repository or another --stanza";
    require(
        stanza.systemId().equals(state.systemId()),
        "%s belongs to another database cluster (system identifier %s, PostgreSQL %d)%s"
            .formatted(tool.repository(), stanza.systemId().get(), stanza.major(), advice));
    require(
        stanza.newestTimeline().compareTo(state.highestTimeline()) <= 0,
        "%s has WAL of timeline %s, which this cluster never had, so a copy of it archives there%s"
            .formatted(tool.repository(), stanza.newestTimeline(), advice));
  }

  /**
   * Fails if archive_command sends WAL elsewhere. Regent replaces only its own command, or one that
   * archives into the same stanza.
   */
  private void requireNoOtherArchive(Archiving archiving, Repository repository, StanzaInfo stanza)
      throws BackupFailed {
    String command = archiving.command();
    Pattern sameStanza =
        Pattern.compile(
            "pgbackrest.* --stanza[= ]['\"]?%s(?![\\w-])".formatted(repository.stanza()));
    require(
        archiving.mode().equals("off")
            || command.isBlank()
            || server.files().exists(server.layout().archiveSettings())
            || (stanza.systemId().isPresent() && sameStanza.matcher(command).find()),
        "archive_command already sends WAL elsewhere; name that pgBackRest repository and --stanza"
            + " to take it over, or give it up with regent settings set archive_command=");
  }
}
