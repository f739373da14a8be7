package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.upgrade.Relations.Relation;
import dev.regent.agent.engine.postgres.upgrade.lists.DiskMultimap;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.linux.files.ArchiveWriter;
import dev.regent.agent.linux.files.DirectoryEntries;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Runs pg_upgrade on a copy of a stopped cluster's catalogs, and packs the result into the bundle,
 * a ZIP file from which each node builds its new data directory.
 *
 * <p>In that copy, an empty file stands for each table and index. pg_upgrade links those files
 * without reading them, so their inodes show which old relation has become which new one. The
 * original directory is only read, and stays usable whatever happens here (U3).
 */
final class Conversion {
  /**
   * The time limit of each program. It is very long, because only the operator can judge when an
   * upgrade has taken too long, and can abort it.
   */
  private static final Duration LIMIT = Duration.ofDays(7);

  private static final int FIRST_WITH_NO_SYNC = 15;
  private static final int MAX_JOBS = 8;

  /**
   * The prefix that marks a path of the old cluster. It sorts before every path of the new cluster.
   */
  private static final String OLD = "-";

  private final Workspace space;
  private final PostgresFiles files;
  private final FileTrees trees;
  private final ScratchCluster old;
  private final ScratchCluster next;
  private final ClusterTraits traits;

  /** Creates a conversion into {@code next}, on which initdb must have been run already. */
  Conversion(ScratchCluster next, int from, ClusterTraits traits) throws IOException {
    this.space = next.space();
    this.files = space.server().files();
    this.trees = new FileTrees(files);
    this.old =
        new ScratchCluster(
            space, space.oldCatalogs(), space.server().settings().binDirectory(), from);
    this.next = next;
    this.traits = traits;
  }

  /**
   * Copies the catalogs, and returns the original's control file. The original's server may be
   * started again when this returns.
   *
   * @param relations says which relations the nodes hard-link from their own files; all others are
   *     copied
   */
  ControlFile copyCatalogs(Path original, Relations relations) throws JobFailed, IOException {
    ControlFile control = ControlFile.read(space.server(), original);
    if (!control.state().equals(ControlFile.SHUT_DOWN)) {
      throw MajorUpgrade.failed(
          "PostgreSQL was started again after it had stopped for the upgrade");
    }
    DatabaseFiles tree = DatabaseFiles.read(files, original, old.major(), relations::add);
    files.makeDirectory(old.directory());
    trees.makeDirectories(old.directory(), List.of(DatabaseFiles.TABLESPACES));
    for (String oid : tree.tablespaces()) {
      Path location = space.root().resolve("tablespaces").resolve(oid);
      files.makeDirectory(location);
      files.link(old.directory().resolve(DatabaseFiles.TABLESPACES).resolve(oid), location);
    }
    trees.makeDirectories(old.directory(), tree.directories());
    trees.copy(original, old.directory(), lastWal(original, control));
    relations.forEach(batch -> {
      trees.createEmpty(old.directory(), placeholders(batch).toList());
      trees.copy(
          original,
          old.directory(),
          batch.stream()
              .filter(
                  one -> one.link().isEmpty() && !one.path().startsWith(DatabaseFiles.WAL + "/"))
              .flatMap(one -> one.sizes().keySet().stream())
              .toList());
    });
    old.configure(traits);
    return control;
  }

  private static Stream<String> placeholders(List<Relation> batch) {
    return batch.stream()
        .filter(one -> one.link().isPresent() && one.hasFork(""))
        .map(Relation::path);
  }

  /** Returns the segments that hold the shutdown checkpoint. */
  private List<String> lastWal(Path original, ControlFile control) throws IOException {
    WalFiles wal = new WalFiles(original.resolve(DatabaseFiles.WAL), control.segmentBytes());
    Lsn end = wal.endOfRecord(files, control.timeline(), control.checkpoint());
    return Stream.of(control.checkpoint(), new Lsn(end.value() - 1))
        .map(lsn -> DatabaseFiles.WAL + "/" + wal.segmentName(control.timeline(), lsn))
        .distinct()
        .toList();
  }

  /**
   * Runs pg_upgrade so that the new cluster continues on the original's timeline.
   *
   * <p>By itself, pg_upgrade returns to timeline 1. A restore_command would then find the old
   * version's history files, and PostgreSQL would refuse to start in recovery.
   */
  void upgradeOnSameTimeline(Path original, ControlFile control) throws JobFailed, IOException {
    Path wal = original.resolve(DatabaseFiles.WAL);
    String newest = TimelineHistory.fileName(control.timeline());
    List<String> histories = new ArrayList<>();
    new DirectoryEntries(files)
        .forEach(
            wal,
            (name, _) -> {
              if (name.endsWith(".history") && name.compareTo(newest) <= 0) {
                histories.add(name);
              }
            });
    if (histories.contains(newest)) {
      // Set the timeline in advance. pg_upgrade calls pg_resetwal too, but that program never
      // lowers the timeline.
      String segment =
          new WalFiles(wal, control.segmentBytes())
              .segmentName(control.timeline(), control.checkpoint());
      next.run(
          "pg_resetwal", List.of("--next-wal-file=" + segment, next.directory().toString()), LIMIT);
    }
    upgrade();
    if (histories.contains(newest)) {
      trees.copy(wal, next.directory().resolve(DatabaseFiles.WAL), histories);
    }
  }

  /** Runs pg_upgrade. */
  void upgrade() throws JobFailed, IOException {
    List<String> options = new ArrayList<>(List.of("--link", "--username=" + traits.superuser()));
    options.addAll(List.of("--old-bindir=" + old.binaries(), "--old-datadir=" + old.directory()));
    options.addAll(List.of("--new-bindir=" + next.binaries(), "--new-datadir=" + next.directory()));
    options.add("--socketdir=" + space.run());
    int jobs = Math.min(MAX_JOBS, Runtime.getRuntime().availableProcessors());
    options.add("--jobs=" + jobs);
    // Each job dumps one database and locks all of its tables, so the old server needs a larger
    // lock table.
    options.add("--old-options=-c max_locks_per_transaction=" + (jobs + 1) * traits.locks());
    if (next.major() >= FIRST_WITH_NO_SYNC) {
      options.add("--no-sync");
    }
    try {
      next.run("pg_upgrade", options, LIMIT);
    } catch (JobFailed failed) {
      if (failed.code() != ProblemCode.PROGRAM_FAILED) {
        throw failed;
      }
      throw MajorUpgrade.failed(
          new PgUpgradeFailure(space, next.major()).explain(String.valueOf(failed.getMessage())));
    }
  }

  /**
   * Writes the bundle: a ZIP file with the new catalogs and WAL, and a {@link Manifest} that says
   * which of a node's own files to link for the other relations.
   */
  void pack(ControlFile control, Relations relations) throws JobFailed, IOException {
    Relations converted = new Relations(space, "new");
    DatabaseFiles tree = readResult(relations, converted);
    Map<String, String> tablespaces = new TreeMap<>();
    for (String oid : tree.tablespaces()) {
      Path link = next.directory().resolve(DatabaseFiles.TABLESPACES).resolve(oid);
      tablespaces.put(oid, String.valueOf(files.readLink(link).getFileName()));
    }
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    converted.forEach(batch -> sent(batch).forEach(file -> sizes.accept(file.getValue())));
    Manifest manifest =
        new Manifest(
            ControlFile.systemIdOf(files, next.directory())
                .orElseThrow(() -> new IOException("pg_upgrade left no control file")),
            control.checkpoint(),
            control.fields().getOrDefault(Manifest.CHECKSUMS, "0"),
            Math.toIntExact(sizes.getCount()),
            sizes.getSum(),
            tree.directories(),
            tablespaces);
    ArchiveWriter bundle = new ArchiveWriter(files, space.bundle());
    manifest.write(bundle, converted);
    converted.forEach(
        batch -> bundle.add(next.directory(), sent(batch).map(Map.Entry::getKey).toList()));
  }

  private static Stream<Map.Entry<String, Long>> sent(List<Relation> batch) {
    return batch.stream()
        .flatMap(one ->
            one.sizes().entrySet().stream()
                .filter(file -> one.link().isEmpty() || file.getKey().endsWith("_init")));
  }

  /**
   * Lists the new cluster's files in {@code converted}. For each relation that shares its inode
   * with an empty placeholder file, it records the relation's old path.
   */
  private DatabaseFiles readResult(Relations relations, Relations converted)
      throws JobFailed, IOException {
    DiskMultimap byInode = new DiskMultimap(space.server(), space.root().resolve("inodes.list"));
    DirectoryEntries.Visitor placeholder =
        (name, file) -> {
          if (file.size() > 0) {
            throw new IOException(
                "an extension has written to the relation %s during pg_upgrade".formatted(name));
          }
          byInode.put(file.fileKey().toString(), OLD + name);
        };
    relations.forEach(batch ->
        new DirectoryEntries(files)
            .forEach(old.directory(), placeholders(batch).map(Path::of).toList(), placeholder));
    DatabaseFiles tree =
        DatabaseFiles.read(
            files,
            next.directory(),
            next.major(),
            (name, file) -> {
              converted.add(name, file);
              byInode.put(file.fileKey().toString(), name);
            });
    byInode.forEach(batch -> {
      for (List<String> names : batch.values()) {
        if (names.size() > 1 && names.getFirst().startsWith(OLD)) {
          converted.link(names.getLast(), names.getFirst().substring(OLD.length()));
        }
      }
    });
    return tree;
  }
}
