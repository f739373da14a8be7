package dev.regent.agent.postgres.upgrade;

import dev.regent.agent.os.FileTrees;
import dev.regent.agent.os.PostgresFiles;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.server.ControlFile;
import dev.regent.agent.postgres.wal.TimelineHistory;
import dev.regent.agent.postgres.wal.WalFiles;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Runs pg_upgrade on a copy of a stopped cluster's catalogs, and packs the result into a bundle.
 *
 * <p>In that copy, an empty file stands for each table and index. pg_upgrade links those files
 * without reading them, so their inodes show which old relation has become which new one. The
 * original directory is only read, and stays usable whatever happens here (U3).
 */
final class Conversion {
  /** The operator can abort an upgrade, and nobody else knows how long is too long. */
  private static final Duration LIMIT = Duration.ofDays(7);

  private static final int FIRST_WITH_NO_SYNC = 15;
  private static final int MAX_JOBS = 8;
  private static final int REPORT_BYTES = 600;
  private static final Pattern REPORT = Pattern.compile("[^\\s\"]+\\.(txt|log)");

  private final Workspace space;
  private final PostgresFiles files;
  private final FileTrees trees;
  private final ScratchCluster old;
  private final ScratchCluster next;
  private final ClusterTraits traits;

  /** The new cluster has been created already. */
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
   * Copies the catalogs. The original's server may be started again when this returns.
   *
   * @param relations the paths of the relations whose files the nodes link; all others are copied
   */
  ControlFile copyCatalogs(Path original, Set<String> relations) throws JobFailed, IOException {
    ControlFile control = ControlFile.read(space.server(), original);
    if (!control.state().equals(ControlFile.SHUT_DOWN)) {
      throw MajorUpgrade.failed(
          "PostgreSQL was started again after it had stopped for the upgrade");
    }
    DatabaseFiles tree = DatabaseFiles.read(files, original, old.major());
    files.makeDirectory(old.directory());
    trees.makeDirectories(old.directory(), List.of(DatabaseFiles.TABLESPACES));
    for (String oid : tree.tablespaces()) {
      Path location = space.root().resolve("tablespaces").resolve(oid);
      files.makeDirectory(location);
      files.link(old.directory().resolve(DatabaseFiles.TABLESPACES).resolve(oid), location);
    }
    trees.makeDirectories(old.directory(), tree.directories());
    List<String> copied = new ArrayList<>(lastWal(original, control));
    tree.files().keySet().stream()
        .filter(name ->
            !name.startsWith(DatabaseFiles.WAL + "/")
                && !relations.contains(DatabaseFiles.relationOf(name)))
        .forEach(copied::add);
    trees.copy(original, old.directory(), copied);
    trees.createEmpty(
        old.directory(), tree.files().keySet().stream().filter(relations::contains).toList());
    old.configure(traits);
    return control;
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
    List<String> histories =
        trees.entries(wal).keySet().stream()
            .filter(name -> name.endsWith(".history") && name.compareTo(newest) <= 0)
            .toList();
    if (histories.contains(newest)) {
      // pg_upgrade calls pg_resetwal too, but that program never lowers the timeline.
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
    options.add("--jobs=" + Math.min(MAX_JOBS, Runtime.getRuntime().availableProcessors()));
    if (next.major() >= FIRST_WITH_NO_SYNC) {
      options.add("--no-sync");
    }
    try {
      next.run("pg_upgrade", options, LIMIT);
    } catch (JobFailed failed) {
      if (failed.code() != ProblemCode.PROGRAM_FAILED) {
        throw failed;
      }
      throw MajorUpgrade.failed(explain(String.valueOf(failed.getMessage())));
    }
  }

  /** pg_upgrade names a file with the details, which is deleted together with the workspace. */
  private String explain(String output) throws IOException {
    String reason = output.replaceFirst("(?s).* ok\n", "").replaceAll("\\s+", " ").strip();
    StringBuilder text =
        new StringBuilder("pg_upgrade failed: " + reason.replaceFirst(" ?Failure, exiting.*", ""));
    for (String name :
        REPORT.matcher(reason).results().map(MatchResult::group).distinct().toList()) {
      Path report = space.root().resolve(name).normalize();
      if (report.startsWith(space.root()) && files.isRegularFile(report)) {
        text.append(" The file says: ")
            .append(files.readTail(report, REPORT_BYTES).replaceAll("\\s+", " ").strip());
      }
    }
    return text.toString().replace(space.root() + "/", "");
  }

  /** Writes the bundle: the new catalogs and WAL, and what to link for the rest. */
  void pack(ControlFile control, Set<String> relations) throws IOException {
    DatabaseFiles tree = DatabaseFiles.read(files, next.directory(), next.major());
    Map<String, String> linked = linked(tree, relations);
    List<String> sent =
        tree.files().keySet().stream()
            .filter(name ->
                name.endsWith("_init") || !linked.containsKey(DatabaseFiles.relationOf(name)))
            .toList();
    // A standby has only the initialization fork of an unlogged relation.
    linked.keySet().removeIf(name -> tree.files().containsKey(name + "_init"));
    Map<String, String> tablespaces = new TreeMap<>();
    for (String oid : tree.tablespaces()) {
      Path link = next.directory().resolve(DatabaseFiles.TABLESPACES).resolve(oid);
      tablespaces.put(oid, String.valueOf(files.readLink(link).getFileName()));
    }
    Manifest manifest =
        new Manifest(
            ControlFile.systemIdOf(files, next.directory())
                .orElseThrow(() -> new IOException("pg_upgrade left no control file")),
            control.checkpoint(),
            control.fields().getOrDefault(Manifest.CHECKSUMS, "0"),
            sent.size(),
            sent.stream()
                .mapToLong(name -> Objects.requireNonNull(tree.files().get(name)).size())
                .sum(),
            tree.directories(),
            tablespaces,
            linked);
    trees.pack(space.bundle(), manifest.encoded(), next.directory(), sent);
  }

  /** Returns the old path for each new relation whose file is one of the empty ones. */
  private Map<String, String> linked(DatabaseFiles tree, Set<String> relations) throws IOException {
    Map<Object, String> byInode = new HashMap<>();
    DatabaseFiles.read(files, old.directory(), old.major()).files().entrySet().stream()
        .filter(file -> relations.contains(file.getKey()))
        .forEach(file -> byInode.put(file.getValue().fileKey(), file.getKey()));
    Map<String, String> linked = new TreeMap<>();
    for (var file : tree.files().entrySet()) {
      String original = byInode.get(file.getValue().fileKey());
      if (original != null && file.getValue().size() > 0) {
        throw new IOException(
            "an extension has written to the relation %s during pg_upgrade".formatted(original));
      }
      if (original != null) {
        linked.put(file.getKey(), original);
      }
    }
    return linked;
  }
}
