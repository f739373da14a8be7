package dev.regent.agent.engine.postgres.layout;

import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The paths of a server's files: in the data directory, beside it, and in the run directory.
 *
 * @param data the configured data directory, which may be a link to another volume
 * @param files gives access to all of these files
 */
public record Layout(Path data, Path run, PostgresFiles files) {
  public static final String SIGNAL = "standby.signal";

  /**
   * The name suffix of the directories beside the data directory that hold restored tablespaces for
   * which no location was given.
   */
  public static final String TABLESPACES = "spaces";

  public static Layout of(PostgresSettings settings) {
    return new Layout(settings.dataDirectory(), settings.runDirectory(), settings.files());
  }

  /**
   * Returns whether pg_tde has been loaded here. It encrypts whole pages after PostgreSQL has
   * computed their checksums, so only the server can verify them.
   */
  public boolean mayHaveEncryptedPages() {
    return files.isDirectory(data.resolve("pg_tde"));
  }

  /** The signal file that makes every start begin in recovery (H1). */
  public Path standbySignal() {
    return data.resolve(SIGNAL);
  }

  /** The signal file that asks PostgreSQL for archive recovery. Restore tools create it. */
  public static Path recoverySignal(Path directory) {
    return directory.resolve("recovery.signal");
  }

  /**
   * Names the database cluster that a data directory belongs to. Regent does not touch a directory
   * without this file.
   */
  public Path owner() {
    return owner(data);
  }

  public static Path owner(Path directory) {
    return directory.resolve(".regent_owner");
  }

  /**
   * Marks a new standby's data directory that was restored from a backup, until the standby streams
   * from its upstream.
   */
  public static Path restoredMarker(Path directory) {
    return directory.resolve(".regent_restored");
  }

  public Path wal() {
    return data.resolve("pg_wal");
  }

  public Path postmasterPid() {
    return postmasterPid(data);
  }

  public static Path postmasterPid(Path directory) {
    return directory.resolve("postmaster.pid");
  }

  /** The lock file of the Unix socket that a server with this port has in the run directory. */
  public Path socketLock(int port) {
    return run.resolve(".s.PGSQL." + port + ".lock");
  }

  /**
   * The directory that a new copy of the data, such as a base backup, replaces. If the data
   * directory is a link, this is its target, never the link.
   */
  public Path place() throws IOException {
    return RelocatedDirectories.end(files, data);
  }

  /**
   * Returns a path beside {@link #place}, for a directory that will replace the data directory or
   * that the data directory is renamed to. It lies on the same volume, as a rename requires.
   */
  public Path sibling(String suffix) throws IOException {
    return beside(place(), suffix);
  }

  /**
   * Returns {@link #place} and, if the configured data directory is a link, that link. A search for
   * {@link #sibling} directories must look beside both, because older ones may lie beside the link.
   */
  public List<Path> places() throws IOException {
    return Stream.of(place(), data).distinct().toList();
  }

  /**
   * Returns the path of a small state file beside the configured data directory. If that is a link,
   * the file is beside the link, so it survives a change of the link's target.
   */
  private Path note(String suffix) {
    return beside(data, suffix);
  }

  public static Path beside(Path directory, String suffix) {
    return directory.resolveSibling(directory.getFileName() + ".regent_" + suffix);
  }

  /** Returns the file that records whether the data directory has damaged pages (Q1). */
  public Path pageRecord() {
    return beside(data(), "pages");
  }

  /** Returns the suffix of the directories that an online upgrade makes for a major version. */
  public static String versionSuffix(int major) {
    return "version_" + major;
  }

  public Path config() {
    return run.resolve("postgresql.conf");
  }

  public Path dynamic() {
    return run.resolve("dynamic.conf");
  }

  public Path hba() {
    return run.resolve("pg_hba.conf");
  }

  /** The operator's own {@code pg_hba.conf} rules. */
  public Path userRules() {
    return data.resolve("pg_hba.conf");
  }

  /** The last version of {@link #userRules} that the server accepted. */
  public Path keptUserRules() {
    return data.resolve("pg_hba.conf.regent_good");
  }

  /**
   * The cluster-wide settings from the ledger. They are in the data directory, so that a new copy
   * has them from the start.
   */
  public Path sharedSettings() {
    return data.resolve("regent_settings.conf");
  }

  /**
   * The cluster-wide {@code pg_hba.conf} rules, if the ledger has any. They then replace {@link
   * #userRules}.
   */
  public Path sharedRules() {
    return data.resolve("regent_hba.conf");
  }

  /**
   * Holds rules that are being validated. It is beside {@link #sharedRules}, so that relative paths
   * in the rules resolve to the same files.
   */
  public Path trialRules() {
    return data.resolve("regent_hba.trial");
  }

  /** Holds the addresses to which the data nodes' host names last resolved. */
  public Path addresses() {
    return run.resolve("addresses");
  }

  public Path passfile() {
    return run.resolve("passfile");
  }

  /**
   * Records a standby's promise to receive no more WAL, which makes the WAL position that it
   * reports in a failover final (S2). The file lies beside the data directory, because a reboot may
   * empty the run directory, and a rewind or a copy replaces the data directory's contents.
   */
  public Path cutMarker() {
    return note("cut");
  }

  /** Exists while the data directory is being rewound or replaced (S2). */
  public Path notIntactMarker() {
    return note("not_intact");
  }

  /**
   * Lists the tablespace and WAL directories that an unfinished base backup writes outside its own
   * directory.
   */
  public Path outsideMarker() {
    return note("new_outside");
  }

  /** Holds the users' replication slots as this node last saw them. */
  public Path slotNotes() {
    return note("slots");
  }

  /** Holds the settings of a delayed standby. Other servers have none. */
  public Path delay() {
    return note("delay");
  }

  /**
   * Records the configuration that the server was started with before Regent took it over. The file
   * lies beside the data directory, so that it survives when a new copy replaces that directory.
   */
  public Path startedBefore() {
    return note("started_before");
  }

  /** Records how far the primary has archived its WAL. */
  public Path archivedNote() {
    return note("archived");
  }

  /**
   * Holds the path of the directory in which this node keeps unarchived WAL (D3). The file exists
   * only as long as that directory does.
   */
  public Path unarchivedNote() {
    return note("unarchived_in");
  }

  /** Lists the WAL files of earlier timelines that this node has archived. */
  public Path archiveReceipts() {
    return note("archive_receipts");
  }

  /**
   * Returns what a state file's path adds to the path of the data directory, such as {@code
   * .regent_slots}. Appending it to another node's data directory gives the path of the same file
   * on that node.
   */
  public String suffixOf(Path note) {
    return note.toString().substring(data.toString().length());
  }

  /** Holds {@code archive_command} while this node has a backup repository. */
  public Path archiveSettings() {
    return run.resolve("archive.conf");
  }

  /**
   * Holds the settings that protect a nearly full volume, for as long as they are needed (F4, F6).
   */
  public Path spaceSettings() {
    return run.resolve("space.conf");
  }

  /**
   * The file that reserves free space on the WAL's volume (F3). If it has to be inside pg_wal, its
   * name begins with pgsql_tmp, so that pg_rewind skips it.
   */
  public Path reserve() throws IOException {
    if (RelocatedDirectories.isMountPoint(files, wal())) {
      return wal().resolve("pgsql_tmp.regent_reserve");
    }
    return beside(
        files.isSymbolicLink(wal()) ? RelocatedDirectories.origin(files, wal()) : place(),
        "reserve");
  }

  /** Holds the {@code session_preload_libraries} of an adopted server, until Regent starts it. */
  public Path sessionLibrarySettings() {
    return run.resolve("session-library.conf");
  }

  /** Holds the {@code shared_preload_libraries} that the server was started with. */
  public Path preloadSettings() {
    return run.resolve("preload.conf");
  }

  /**
   * Holds the backup repository's settings and secrets, which other data nodes read through SQL.
   */
  public Path repository() {
    return run.resolve("repository");
  }

  /** Exists while the server should admit the managed poolers. */
  public Path poolerMarker() {
    return run.resolve("poolers");
  }

  /**
   * Identifies the tool, such as pg_rewind, that a job is running, so that the next daemon can kill
   * it.
   */
  public Path helperPid() {
    return run.resolve("helper.pid");
  }
}
