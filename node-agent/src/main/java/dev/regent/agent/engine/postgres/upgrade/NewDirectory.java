package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The new version's data directory, while it lies beside the old one. Its tables and indexes are
 * hard links to this node's own files, and no server runs in it before the upgrade is committed.
 */
record NewDirectory(ServerContext server, StagedUpgrade staged) {
  /** What an upgrade leaves free on each volume, so that the old version can continue. */
  static final long RESERVE_BYTES = 64L << 20;

  private static final Duration SYNC_LIMIT = Duration.ofHours(1);

  Path path() throws IOException {
    return server.layout().sibling("upgrade_ready");
  }

  /**
   * Creates the directory with this node's configuration, and checks that the configuration is
   * valid. This step does not need the upgraded catalogs (the bundle, see {@link BundleTransfer}),
   * so it is done while pg_upgrade runs.
   */
  void begin(Workspace space) throws JobFailed, IOException {
    DataDirectory.of(server).requirePlace();
    delete();
    files().makeDirectory(path());
    new NewConfiguration(server, staged.binaries(), staged.plan().to()).write(path(), space.run());
    // The validation needed this file. It is deleted because the bundle contains it too.
    files().deleteUnsynced(path().resolve("PG_VERSION"));
    DatabaseFiles.linkOperatorsDirectories(files(), live().data(), path());
    DataDirectory.of(server).mark(path());
  }

  /** Adds the database to the directory that {@link #begin} made, and writes all of it to disk. */
  void complete(Workspace space) throws JobFailed, IOException {
    Manifest manifest = Manifest.read(files(), space.bundle());
    requireSameData(manifest);
    List<Path> volumes = new ArrayList<>(List.of(path()));
    volumes.addAll(linkOutside(manifest));
    unpack(space, manifest, path());
    Relations.linkOwnFiles(space, staged.plan().from(), path());
    sync(server, volumes);
  }

  static void unpack(Workspace space, Manifest manifest, Path root) throws IOException {
    FileTrees trees = new FileTrees(space.server().files());
    trees.makeDirectories(root, manifest.directories());
    var limits = new FileTrees.Limits(manifest.files(), manifest.bytes(), RESERVE_BYTES);
    if (trees.unpack(space.bundle(), root, limits) != manifest.files()) {
      throw new IOException(space.bundle() + " is incomplete");
    }
  }

  /** Syncs the file systems of these paths, which is much faster than syncing each file. */
  static void sync(ServerContext server, List<Path> volumes) throws JobFailed, IOException {
    List<String> command = new ArrayList<>(List.of("sync", "--file-system"));
    volumes.forEach(volume -> command.add(volume.toString()));
    server.helpers().runBeside(Tool.other("sync"), command, "", SYNC_LIMIT);
  }

  /**
   * Fails unless this node's data is the same as the data from which the bundle was made. If this
   * node's table files lacked a change that the primary has, no later check would notice, and the
   * upgraded tables would hold wrong rows (U2).
   */
  private void requireSameData(Manifest manifest) throws JobFailed, IOException {
    ControlFile own = ControlFile.read(server);
    if (!manifest.systemId().equals(staged.plan().systemId())) {
      throw MajorUpgrade.failed("the new catalogs belong to another upgrade");
    }
    if (!own.checkpoint().equals(manifest.checkpoint())) {
      throw MajorUpgrade.failed(
          "the last checkpoint here is %s, but the primary's is %s"
              .formatted(own.checkpoint(), manifest.checkpoint()));
    }
    if (!manifest.checksums().equals(own.fields().get(Manifest.CHECKSUMS))) {
      throw MajorUpgrade.failed("data checksums are enabled on only some of the data nodes");
    }
  }

  /**
   * Links the new directory to this node's tablespace locations and, if pg_wal is a link, to a new
   * WAL directory on the same volume as the old one. Returns the targets of the links.
   */
  private List<Path> linkOutside(Manifest manifest) throws IOException {
    List<Path> places = new ArrayList<>();
    Path links = path().resolve(DatabaseFiles.TABLESPACES);
    files().makeDirectory(links);
    for (var oids : manifest.tablespaces().entrySet()) {
      Path old = FileTrees.below(live().data().resolve(DatabaseFiles.TABLESPACES), oids.getValue());
      places.add(RelocatedDirectories.end(files(), old));
      files().link(FileTrees.below(links, oids.getKey()), places.getLast());
    }
    Optional<Path> wal = relocatedWal();
    if (wal.isPresent()) {
      files().makeDirectory(wal.get());
      files().link(path().resolve(DatabaseFiles.WAL), wal.get());
      places.add(wal.get());
    }
    return places;
  }

  private Optional<Path> relocatedWal() throws IOException {
    if (!files().isSymbolicLink(live().wal())) {
      return Optional.empty();
    }

    return Optional.of(
        Layout.beside(
            RelocatedDirectories.origin(files(), live().wal()),
            Layout.versionSuffix(staged.plan().to())));
  }

  /**
   * Deletes the directory and its parts on other volumes. Fails unless the live data directory is
   * still of the old version.
   */
  void delete() throws IOException {
    if (!Versions.in(files(), live().data()).equals(Optional.of(staged.plan().from()))) {
      throw new IOException(
          "%s is not of PostgreSQL %d".formatted(live().data(), staged.plan().from()));
    }
    if (files().isDirectory(path())) {
      for (Path part : DatabaseFiles.inTablespaces(files(), path(), staged.plan().to())) {
        files().deleteTree(part);
      }
      Optional<Path> wal = relocatedWal();
      if (wal.isPresent()) {
        files().deleteTree(wal.get());
      }
      files().deleteTree(path());
    }
  }

  private Layout live() {
    return server.layout();
  }

  private PostgresFiles files() {
    return server.files();
  }
}
