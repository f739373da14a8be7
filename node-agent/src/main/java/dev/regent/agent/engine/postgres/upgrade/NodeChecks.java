package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRestVersion;
import dev.regent.agent.engine.postgres.commits.CommitLibrary;
import dev.regent.agent.engine.postgres.commits.LibraryInstaller;
import dev.regent.agent.engine.postgres.health.HostRequirements;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PathControl;
import dev.regent.agent.linux.files.Room;
import dev.regent.protocol.text.MessageText;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds what one data node lacks for the new version. */
record NodeChecks(ServerContext server, Path binaries, int to) {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final List<String> PROGRAMS =
      List.of(
          "initdb",
          "pg_basebackup",
          "pg_config",
          "pg_controldata",
          "pg_ctl",
          "pg_dump",
          "pg_dumpall",
          "pg_resetwal",
          "pg_restore",
          "pg_rewind",
          "pg_upgrade",
          "pg_waldump",
          "postgres",
          "psql",
          "vacuumdb");

  /**
   * The primary needs free space for this many copies of the catalogs: the old and the new catalogs
   * in the workspace, the ZIP file for the standbys, and the new directory.
   */
  private static final int CATALOG_COPIES = 4;

  private static final long SPARE_BYTES = 256L << 20;

  /** Returns why these are not the complete binaries of the new version, if they are not. */
  Optional<String> wrongBinaries() throws JobFailed, IOException {
    List<String> missing =
        PROGRAMS.stream()
            .filter(name -> !server.files().isRegularFile(binaries.resolve(name)))
            .toList();
    if (!missing.isEmpty()) {
      return Optional.of(
          "%s lacks %s; install the server and the client of PostgreSQL %d, or use --bin-directory"
              .formatted(binaries, MessageText.few(missing, ", "), to));
    }
    for (String name : PROGRAMS) {
      Optional<Path> shared =
          PathControl.of(binaries.resolve(name)).sharedBeyond(server.files().account());
      if (shared.isPresent()) {
        return Optional.of(
            ("another user can change %s, and so run programs as PostgreSQL's user; give"
                    + " it to root, and run chmod go-w on it")
                .formatted(shared.get()));
      }
    }
    String version = ask("postgres", "--version");
    return version.matches("(?s).*\\(PostgreSQL\\) " + to + "\\D.*")
        ? Optional.empty()
        : Optional.of(
            "%s has '%s'; name the binaries of PostgreSQL %d with --bin-directory"
                .formatted(binaries, version, to));
  }

  /** Returns the obstacles to the upgrade other than wrong binaries, each with its remedy. */
  List<String> obstacles() throws JobFailed, IOException {
    return Stream.of(
            extensions(),
            libraries(),
            commitLibrary(),
            locales(),
            tablespaces(),
            space(),
            backupTool(),
            unarchivedWal())
        .flatMap(Optional::stream)
        .map(Quote::forMessage)
        .toList();
  }

  /**
   * Reports WAL that is still waiting to be archived. The new version starts a new archive, which
   * would never receive these files (D3).
   */
  private Optional<String> unarchivedWal() {
    return server.files().exists(server.layout().unarchivedNote())
        ? Optional.of("WAL from before a role change is not archived yet; see regent status")
        : Optional.empty();
  }

  private Optional<String> extensions() throws JobFailed, IOException {
    Path directory = Path.of(ask("pg_config", "--sharedir"), "extension");
    return named(
            new Databases(server)
                .rows("SELECT extname FROM pg_extension").stream()
                    .map(List::getFirst)
                    .filter(name -> !server.files().exists(directory.resolve(name + ".control"))))
        .map(names ->
            "the extensions %s are not installed for PostgreSQL %d; install them, or drop them"
                .formatted(names, to));
  }

  private Optional<String> libraries() throws JobFailed, IOException {
    Path directory = Path.of(ask("pg_config", "--pkglibdir"));
    Stream<String> used =
        new Databases(server)
                .rows(
                    "SELECT DISTINCT probin FROM pg_proc WHERE oid >= 16384"
                        + " AND probin ~ '^([$]libdir/|/)'")
                .stream()
                .map(List::getFirst);
    return named(
            used.map(name -> name.replace("$libdir/", ""))
                .filter(name -> !isLibrary(directory, name)))
        .map(names ->
            "the libraries %s are not installed for PostgreSQL %d; install them in %s"
                .formatted(names, to, directory));
  }

  private Optional<String> commitLibrary() throws JobFailed, IOException {
    return new CommitLibrary(server).isOff()
        ? Optional.empty()
        : new LibraryInstaller(server.settings(), to)
            .refusal(binaries)
            .map(why -> why + "; see regent explain commit-library");
  }

  private boolean isLibrary(Path directory, String name) {
    return Stream.of(name, name + ".so")
        .map(directory::resolve)
        .anyMatch(server.files()::isRegularFile);
  }

  private Optional<String> locales() throws JobFailed {
    List<HostRequirements.Finding> missing =
        new HostRequirements(server.sessions(), server.sessions().own())
            .findings().stream().filter(HostRequirements.Finding::isMissing).toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "this machine lacks %s; install that".formatted(HostRequirements.describe(missing)));
  }

  private Optional<String> tablespaces() throws IOException {
    Layout layout = server.layout();
    Optional<String> irreplaceable = DataDirectory.of(server).mountPoint();
    if (irreplaceable.isPresent()) {
      return irreplaceable;
    }
    for (Path link : server.files().list(layout.data().resolve(DatabaseFiles.TABLESPACES))) {
      if (server.files().realPath(link).startsWith(server.files().realPath(layout.data()))) {
        return Optional.of(
            "the tablespace %s lies inside the data directory; move it to a directory outside"
                .formatted(link.getFileName()));
      }
    }
    return DatabaseFiles.inTablespaces(server.files(), layout.data(), to).stream()
        .findFirst()
        .map(taken ->
            "%s exists, and is the place for the new version's tablespace; move it away"
                .formatted(taken));
  }

  private Optional<String> space() throws JobFailed, IOException {
    long catalogs =
        new Databases(server)
            .sum(
                // Even without rows, each index and sequence has one page.
                "SELECT sum(pg_total_relation_size(oid)) + 8192 * (SELECT count(*) FROM pg_class"
                    + " WHERE relkind IN ('i', 'S')) FROM pg_class WHERE oid < 16384"
                    + " AND relkind = 'r' AND relname <> 'pg_largeobject'");
    for (String name : List.of("pg_xact", "pg_multixact")) {
      catalogs += server.files().sizeOfTree(server.layout().data().resolve(name));
    }
    return Room.lacking(Map.of(server.layout().place(), CATALOG_COPIES * catalogs + SPARE_BYTES))
        .map(need ->
            "the upgrade needs %d MB beside %s, but only %d MB are free; free some space"
                .formatted(need.bytes() >> 20, need.place(), need.usable() >> 20));
  }

  private Optional<String> backupTool() {
    try {
      return server.files().exists(server.layout().archiveSettings())
          ? PgBackRestVersion.installed(server.settings()).misfit(to)
          : Optional.empty();
    } catch (BackupFailed failed) {
      return Optional.of(failed.reason());
    }
  }

  private static Optional<String> named(Stream<String> names) {
    return Optional.of(names.distinct().sorted().toList())
        .filter(all -> !all.isEmpty())
        .map(all -> MessageText.few(all, ", "));
  }

  private String ask(String program, String option) throws JobFailed, IOException {
    return server
        .helpers()
        .runBeside(
            Tool.other("upgrade-check"),
            List.of(binaries.resolve(program).toString(), option),
            "",
            LIMIT)
        .strip();
  }
}
