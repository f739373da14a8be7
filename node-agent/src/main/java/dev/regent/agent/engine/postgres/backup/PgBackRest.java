package dev.regent.agent.engine.postgres.backup;

import static dev.regent.agent.engine.postgres.backup.BackupFailed.require;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.Sessions;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.backup.BackupType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs pgBackRest's commands on one repository, as PostgreSQL's user. Secrets reach it only through
 * a configuration file in the run directory that no other user can read.
 *
 * <p>Thread-safe. Every method blocks, and an interrupt kills the program.
 */
public final class PgBackRest {
  static final String PROGRAM = "pgbackrest";

  private static final Logger LOG = LoggerFactory.getLogger(PgBackRest.class);
  private static final Duration QUERY_LIMIT = Duration.ofMinutes(10);

  /**
   * The time limit of a backup or restore. It can be this long because pgBackRest has its own
   * timeout for each read and write, which detects a hang.
   */
  static final Duration COPY_LIMIT = Duration.ofDays(30);

  private static final String CONFIG = "pgbackrest.conf";
  private static final int FIRST_TO_CHECK_HOST_KEYS = 48;

  private final PostgresSettings settings;
  private final Repository repository;
  private final Path config;
  private final Duration limit;

  /** Which of the configured repositories is read and backed up to, counted from 1. */
  private final int number;

  private PgBackRest(PgBackRest other, int number, Duration limit) {
    this.settings = other.settings;
    this.repository = other.repository;
    this.config = other.config;
    this.number = number;
    this.limit = limit;
  }

  private PgBackRest(PostgresSettings settings, Repository repository, Path config) {
    this.settings = settings;
    this.repository = repository;
    this.number = 1;
    this.config = config;
    this.limit = QUERY_LIMIT;
  }

  /**
   * Configures the repository into which this node's server archives. The change takes effect at
   * the server's next reload.
   */
  public static PgBackRest inForce(PostgresSettings settings, Repository repository)
      throws BackupFailed {
    PgBackRest tool = configured(settings, repository, settings.runDirectory().resolve(CONFIG));
    new PgBackRestFiles(settings).archiveWith(tool);
    return tool;
  }

  /** Uses the configuration that {@link #inForce} has written for this repository. */
  public static PgBackRest current(PostgresSettings settings, Repository repository) {
    return new PgBackRest(settings, repository, settings.runDirectory().resolve(CONFIG));
  }

  /** Writes a separate configuration file with this name. The server does not archive with it. */
  public static PgBackRest beside(PostgresSettings settings, Repository repository, String name)
      throws BackupFailed {
    return configured(
        settings, repository, settings.runDirectory().resolve("pgbackrest-" + name + ".conf"));
  }

  private static PgBackRest configured(PostgresSettings settings, Repository repository, Path file)
      throws BackupFailed {
    new PgBackRestFiles(settings).configure(repository, file);
    return new PgBackRest(settings, repository, file);
  }

  /** Deletes the configuration that {@link #beside} wrote. */
  public void discard() throws BackupFailed {
    try {
      settings.files().delete(config);
    } catch (IOException failed) {
      throw new BackupFailed(Failure.describe(failed), failed);
    }
  }

  /**
   * Returns a copy with this time limit for every command other than {@code backup}, {@code expire}
   * and {@code restore}.
   */
  public PgBackRest within(Duration shorter) {
    return new PgBackRest(this, number, shorter);
  }

  /** Returns one instance per repository. WAL and stanza changes always go to all repositories. */
  public List<PgBackRest> each() {
    return IntStream.rangeClosed(1, repository.parts().size())
        .mapToObj(one -> new PgBackRest(this, one, limit))
        .toList();
  }

  public Repository repository() {
    return repository;
  }

  /** Fails unless pgBackRest is installed and knows this major version of PostgreSQL. */
  public void requireFit(int postgresMajor) throws BackupFailed {
    PgBackRestVersion version = PgBackRestVersion.installed(settings);
    require(
        version.isAtLeast(FIRST_TO_CHECK_HOST_KEYS)
            || repository.parts().stream().noneMatch(part -> part.storage() == Storage.SFTP),
        "pgBackRest %s is too old for SFTP; install 2.%d or later"
            .formatted(version, FIRST_TO_CHECK_HOST_KEYS));
    Optional<String> misfit = version.misfit(postgresMajor);
    if (misfit.isPresent()) {
      throw new BackupFailed(misfit.get());
    }
  }

  /** Creates the stanza unless it exists. The local server must be the primary. */
  public void createStanza() throws BackupFailed {
    text(command("stanza-create", databaseOption()));
  }

  /** Upgrades the stanza to the primary's new major version. Its older backups are kept. */
  public void upgradeStanza() throws BackupFailed {
    text(command("stanza-upgrade", databaseOption()));
  }

  /**
   * Backs up the primary at a low CPU priority, and then expires what the retention does not need.
   * Nothing expires if the new backup has page errors (Q6).
   *
   * @param progress receives the share that is copied, from 0 to 1
   */
  public void backup(BackupType type, Duration retention, DoubleConsumer progress)
      throws BackupFailed {
    backup(type, retention, List.of(), progress);
  }

  /**
   * Takes a backup that may read the files from a standby.
   *
   * @param standby the options that name the standby, from {@link BackupStandby#options}; empty to
   *     read from the primary
   */
  public void backup(
      BackupType type, Duration retention, List<String> standby, DoubleConsumer progress)
      throws BackupFailed {
    List<String> command = new ArrayList<>(List.of("nice"));
    command.addAll(
        command(
            "backup",
            switch (type) {
              case FULL -> "--type=full";
              case DIFFERENTIAL -> "--type=diff";
              case INCREMENTAL -> "--type=incr";
            },
            databaseOption(),
            "--start-fast",
            "--no-expire-auto",
            "--exclude=" + Layout.SIGNAL));
    List<String> policy =
        List.of(
            "--repo%d-retention-full-type=time".formatted(number),
            "--repo%d-retention-full=%d".formatted(number, retention.toDays()));
    command.addAll(policy);
    if (Layout.of(settings).mayHaveEncryptedPages()) {
      command.add("--no-checksum-page");
    }
    copyPreferring(standby, command, progress);
    // Q6: no backup expires while the newest backup has page errors.
    if (info().backups().reversed().stream().limit(1).noneMatch(Backup::damaged)) {
      List<String> expire = command("expire");
      expire.addAll(policy);
      copy(expire, _ -> {});
    }
  }

  /**
   * Runs the backup on the standby and, with backup-standby=prefer, repeats it on the primary if
   * that fails. pgBackRest itself supports that value only since 2.54.
   */
  private void copyPreferring(List<String> standby, List<String> command, DoubleConsumer progress)
      throws BackupFailed {
    try {
      copy(Stream.concat(command.stream(), standby.stream()).toList(), progress);
    } catch (BackupFailed failed) {
      if (standby.isEmpty()
          || !"prefer".equals(repository.options().get("backup-standby"))
          || Thread.currentThread().isInterrupted()) {
        throw failed;
      }
      LOG.warn(
          "The backup reads the primary, because it failed on the standby: {}", failed.reason());
      copy(command, progress);
    }
  }

  /**
   * Restores the files of a backup into an empty directory. The caller sets up recovery.
   *
   * @param progress receives the share that is copied, from 0 to 1
   */
  public void restore(
      String label, Path directory, List<String> moreOptions, DoubleConsumer progress)
      throws BackupFailed {
    List<String> command = restoring(label, directory);
    command.addAll(moreOptions);
    copy(command, progress);
    new PgBackRestFiles(settings).removeRecoverySettings(directory);
  }

  List<String> restoring(String label, Path directory) {
    // Each directory that is restored has its own lock directory, because newer releases of
    // pgBackRest allow only one restore per lock directory.
    Path lock = settings.runDirectory().resolve("pgbackrest-lock-" + directory.getFileName());
    return command(
        "restore",
        // Without these options, newer releases of pgBackRest refuse a backup that is not in the
        // history of the latest timeline.
        "--type=default",
        "--target-timeline=current",
        "--set=" + label,
        "--pg1-path=" + directory,
        "--lock-path=" + lock);
  }

  private void copy(List<String> command, DoubleConsumer progress) throws BackupFailed {
    List<String> words = new ArrayList<>(command);
    words.add("--log-level-console=detail");
    var process = new PgBackRestProcess(settings, words, COPY_LIMIT);
    outputOf(process.run(PgBackRestProcess.progress(progress)));
  }

  /** The {@code restore_command} for a server in {@code dataDirectory}. */
  public String restoreCommand(Path dataDirectory) {
    return ShellCommands.forSetting(command("archive-get", "--pg1-path=" + dataDirectory))
        + " %f \"%p\"";
  }

  /**
   * Fetches a file from the archive, and returns whether it is there. pgBackRest compares the
   * stanza with the control file in {@code dataDirectory}.
   */
  public boolean archiveGet(String walFile, Path to, Path dataDirectory) throws BackupFailed {
    List<String> command =
        command("archive-get", "--pg1-path=" + dataDirectory, walFile, to.toString());
    var ended = process(command).run(PgBackRestProcess::text);
    if (ended.status() > 1) {
      throw new BackupFailed(PgBackRestErrors.explain(repository, ended.errors()));
    }
    return ended.status() == 0;
  }

  /** Archives a file. A history file replaces an archived file of the same name. */
  public void archivePush(Path file) throws BackupFailed {
    text(command("archive-push", file.toString()));
  }

  /** Lists a directory. The path is relative to the repository, as in {@link #get}. */
  public List<String> list(String path) throws BackupFailed {
    return text(path.isEmpty() ? command("repo-ls") : command("repo-ls", path)).lines().toList();
  }

  public String get(String path) throws BackupFailed {
    return text(command("repo-get", path));
  }

  /** Reads the stanza's backups. This is quick, because it does not list the archive. */
  public StanzaInfo info() throws BackupFailed {
    String json = text(command("info", "--output=json"));
    try {
      return StanzaInfo.parse(json);
    } catch (BackupFailed unreadable) {
      throw new BackupFailed(PgBackRestErrors.explain(repository, unreadable.reason()), unreadable);
    }
  }

  /** Reads the backups, and lists the whole archive. */
  public Catalog catalog() throws BackupFailed {
    return new CatalogReader(this).read(info());
  }

  /**
   * Reads the catalogs from before each major upgrade and each {@code regent upgrade-postgres
   * --switch-back}, oldest first.
   */
  public List<Catalog> earlierCatalogs() throws BackupFailed {
    List<Catalog> catalogs = new ArrayList<>();
    for (StanzaInfo earlier : info().earlier()) {
      catalogs.add(new CatalogReader(this).read(earlier));
    }
    return catalogs;
  }

  ArchiveListing listArchive(String directory, long segmentBytes) throws BackupFailed {
    List<String> command = command("repo-ls", "--recurse", "--output=json", directory);
    return outputOf(process(command).run(json -> ArchiveListing.read(json, segmentBytes)));
  }

  /** Returns a command line for this repository, for a caller that runs the command itself. */
  public List<String> command(String... arguments) {
    List<String> words =
        new ArrayList<>(List.of(PROGRAM, "--config=" + config, "--stanza=" + repository.stanza()));
    if (!Set.of("archive-push", "stanza-create", "stanza-upgrade", "start", "stop")
        .contains(arguments[0])) {
      words.add("--repo=" + number);
    }
    words.addAll(List.of(arguments));
    return words;
  }

  /** Names a database in which pgBackRest can log in. */
  private String databaseOption() {
    try (SqlSession session = new Sessions(settings).fresh()) {
      return "--pg1-database=" + session.database();
    } catch (JobFailed refused) {
      // pgBackRest meets the same failure, and reports it.
      return "--pg1-database=" + MaintenanceDatabase.USUAL;
    }
  }

  private PgBackRestProcess process(List<String> command) {
    return new PgBackRestProcess(settings, command, limit);
  }

  String text(List<String> command) throws BackupFailed {
    return outputOf(process(command).run(PgBackRestProcess::text));
  }

  <T> T outputOf(PgBackRestProcess.Ended<T> ended) throws BackupFailed {
    String errors =
        ended.errors().isBlank() ? "it ended with status " + ended.status() : ended.errors();
    return ended
        .output()
        .orElseThrow(() -> new BackupFailed(PgBackRestErrors.explain(repository, errors)));
  }
}
