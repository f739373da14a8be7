package dev.regent.agent.engine.postgres.upgrade;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ProgramVersion;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.upgrade.Upgrade;
import dev.regent.protocol.upgrade.UpgradePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges the old data directory for the new one after the ledger has committed the upgrade, and
 * back if an operator undoes that (U4). Every step can be repeated after a crash.
 */
record UpgradeSwap(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeSwap.class);

  /**
   * Sets the old data directory aside and moves the new one in. A node without a complete new
   * directory is left without a data directory, and then takes a base backup.
   */
  void run(Upgrade upgrade, Optional<StagedUpgrade> staged) throws JobFailed, IOException {
    DataDirectory directory = DataDirectory.of(server);
    if (ControlFile.systemIdOf(files(), layout().data()).filter(upgrade::hasReplaced).isPresent()) {
      if (staged.isEmpty()) {
        requireNewBinaries(upgrade.plan());
      }
      directory.requireOurs();
      server.kill();
      // These two files record the old version's replication slots and how far it has archived its
      // WAL. Neither applies to the new version.
      files().deleteUnsynced(layout().slotNotes());
      files().deleteUnsynced(layout().archivedNote());
      Path kept = layout().sibling(DataDirectory.KEPT_BY_UPGRADE + Instant.now().toEpochMilli());
      if (staged.isPresent()) {
        files().write(undoNote(), kept + "\0" + server.settings().binDirectory());
      }
      files().rename(layout().place(), kept);
    }
    if (staged.isPresent()) {
      server
          .settings()
          .binaries()
          .upgradeTo(layout(), upgrade.plan().to(), staged.get().binaries());
    }
    // Rename the old directory's control file. That directory shares its files with the new one, so
    // no server may start in it (D1).
    for (Path kept : keptDirectories()) {
      Path control = kept.resolve("global/pg_control");
      if (files().exists(control)) {
        files().rename(control, control.resolveSibling("pg_control.old"));
      }
    }
    if (directory.isAbsent() && staged.isPresent()) {
      moveIn(new NewDirectory(server, staged.get()).path());
    }
  }

  /**
   * Puts the old directory back. This is safe only because the new version has never been writable.
   */
  void undo(Upgrade upgrade, Optional<StagedUpgrade> staged) throws JobFailed, IOException {
    DataDirectory directory = DataDirectory.of(server);
    String[] note = files().read(undoNote()).orElse("").split("\0", -1);
    boolean hasOld =
        staged.isPresent() && note.length == 2 && files().isDirectory(Path.of(note[0]));
    if (ControlFile.systemIdOf(files(), layout().data()).filter(upgrade::hasReplaced).isPresent()) {
      if (!hasOld) {
        throw MajorUpgrade.failed(
            ("this node cannot find its directory of PostgreSQL %d; set bin-directory to those"
                    + " binaries, move the data directory away, and restart the daemon")
                .formatted(upgrade.plan().from()));
      }
      server.kill();
      files().rename(layout().place(), new NewDirectory(server, staged.orElseThrow()).path());
    }
    if (hasOld && directory.isAbsent()) {
      server.settings().binaries().upgradeTo(layout(), upgrade.plan().from(), Path.of(note[1]));
      Path control = Path.of(note[0], "global/pg_control.old");
      if (files().exists(control)) {
        files().rename(control, control.resolveSibling("pg_control"));
      }
      directory.replaceAbsent(Path.of(note[0]));
    }
  }

  /**
   * Returns the file that names the old directory and its binaries. It exists until the upgrade has
   * been cleaned up.
   */
  Path undoNote() throws IOException {
    return layout().sibling("upgrade_undo");
  }

  private void moveIn(Path ready) throws IOException {
    if (files().isDirectory(ready)) {
      DataDirectory.of(server).replaceAbsent(ready);
    } else {
      LOG.warn("The upgraded directory {} is missing, so this node needs a base backup", ready);
    }
  }

  /**
   * Fails unless the data directory is older than the new version and the configured binaries are
   * of the new version, as a base backup of the upgraded primary requires. The check also protects
   * an up-to-date data directory from being set aside if the node is wrongly told of an upgrade.
   */
  private void requireNewBinaries(UpgradePlan plan) throws JobFailed, IOException {
    if (Versions.of(layout()) >= plan.to() || ProgramVersion.majorOf(server) != plan.to()) {
      throw MajorUpgrade.failed(
          "the cluster was upgraded to PostgreSQL %d without this node; set bin-directory to those"
                  .formatted(plan.to())
              + " binaries, and restart the daemon, which then reinitializes the node");
    }
  }

  /**
   * Deletes the old version's database files. They are hard links to the new version's files, so
   * they would keep the space of dropped tables in use. The old version's configuration, its logs
   * and any WAL that was not archived stay for the retention period.
   */
  void deleteOldDatabase(int from) throws IOException {
    for (Path kept : keptDirectories()) {
      if (Versions.in(files(), kept).equals(Optional.of(from)) && Versions.of(layout()) > from) {
        for (Path part : DatabaseFiles.inTablespaces(files(), kept, from)) {
          files().deleteTree(part);
        }
        files().deleteTree(kept.resolve("base"));
        deleteArchivedWal(kept.resolve(DatabaseFiles.WAL));
      }
    }
  }

  private void deleteArchivedWal(Path wal) throws IOException {
    List<String> waiting = new ArchiveStatus(wal, files()).waitingSegments();
    for (Path file : files().list(wal)) {
      String name = String.valueOf(file.getFileName());
      if (name.matches("\\p{XDigit}{24}") && !waiting.contains(name)) {
        files().deleteUnsynced(file);
      }
    }
  }

  private List<Path> keptDirectories() throws IOException {
    String prefix = layout().sibling(DataDirectory.KEPT_BY_UPGRADE).toString();
    return files().siblings(layout().place()).stream()
        .filter(sibling -> sibling.toString().startsWith(prefix))
        .toList();
  }

  private Layout layout() {
    return server.layout();
  }

  private PostgresFiles files() {
    return server.files();
  }
}
