package dev.regent.agent.engine.postgres.standby;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.FileTrees;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Revision;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes or overwrites a data directory before its replacement exists, so that the volume need not
 * have room for both (D1). The node must not be in the synchronous set.
 *
 * <p>A marker file that declares the directory not intact is on disk before anything changes, and
 * stays until a complete copy is in place. The directory is therefore neither started nor a
 * candidate for promotion, even after a reboot (S2). Its links to tablespaces and WAL stay, and
 * tell the next attempt which volumes to use. The node's own files, such as its certificates, stay
 * too.
 */
record Overwrite(ServerContext server, DataDirectory directory) {
  private static final Logger LOG = LoggerFactory.getLogger(Overwrite.class);
  private static final String EMPTIED = "overwritten";
  private static final String LOST_AND_FOUND = "lost+found";

  /**
   * Returns whether a deletion or a delta restore by pgBackRest has begun in the directory, and no
   * complete copy is in place yet.
   */
  boolean isUnderWay() throws IOException {
    return directory.isNotIntactFor(EMPTIED)
        || directory.isNotIntactFor(DataDirectory.BEING_REPAIRED);
  }

  /** Deletes the database's files. A repetition completes an interrupted deletion. */
  void empty() throws JobFailed, IOException {
    Path place = server.layout().place();
    if (!directory.isNotIntactFor(EMPTIED)) {
      LOG.warn("Deleting the database in {}, to replace it in place", place);
    }
    // Write the owner marker again, because an unfinished delta restore may have removed it. That
    // file names the database cluster, and Regent does not touch a data directory without it.
    directory.mark(place);
    begin(EMPTIED);
    for (Path entry : new LinkedDirectories(server.layout()).ownEntries(place)) {
      server.files().deleteTree(entry);
    }
    for (Path entry : server.files().list(place, NodeFiles::isOfDatabase)) {
      if (!server.files().isSymbolicLink(entry) && !entry.endsWith("pg_tblspc")) {
        server.files().deleteTree(entry);
      }
    }
  }

  /**
   * Moves the contents of a copy up into the emptied mount point that contains it. The directory
   * with the control file is moved last. After an interruption the data directory still counts as
   * being overwritten, and a new copy is taken.
   */
  void moveUp(Path copy) throws IOException {
    PostgresFiles files = server.files();
    Path place = server.layout().place();
    files.deleteTree(copy.resolve(LOST_AND_FOUND));
    for (Path old : files.list(place, one -> !one.equals(copy) && !one.endsWith(LOST_AND_FOUND))) {
      // The owner marker and the link to the WAL must never be missing. A file or link that the
      // copy has too is therefore not deleted here, but replaced atomically by the move below.
      Path next = copy.resolve(old.getFileName());
      if (files.notExists(next, NOFOLLOW_LINKS)
          || files.isDirectory(next, NOFOLLOW_LINKS)
          || files.isDirectory(old, NOFOLLOW_LINKS)) {
        files.deleteTree(old);
      }
    }
    List<Path> entries = new ArrayList<>(files.list(copy, one -> !one.endsWith("global")));
    entries.add(copy.resolve("global"));
    for (Path entry : entries) {
      new FileTrees(files).move(entry, place.resolve(entry.getFileName()));
    }
    files.delete(copy);
  }

  /**
   * Prepares the data directory for a delta restore. Only what pgBackRest cannot handle is removed,
   * because it reuses the files that match the backup.
   */
  void prepareRepair() throws JobFailed, IOException {
    begin(DataDirectory.BEING_REPAIRED);
    server.files().deleteUnsynced(server.layout().postmasterPid());
    new NodeFiles(directory).prepareForRewind();
    for (Path link : RelocatedDirectories.linksIn(server.files(), server.layout().data())) {
      // Recreate the link as PostgreSQL's user. pgBackRest fails on a link that root has made,
      // because it cannot change the owner.
      Path draft = server.layout().data().resolve("pgsql_tmp.regent_link");
      server.files().link(draft, server.files().readLink(link));
      new FileTrees(server.files()).move(draft, link);
    }
  }

  /**
   * Empties a linked pg_wal and removes the link. pgBackRest would otherwise delete everything in
   * the link's target, and not only this server's WAL. If the target is the top directory of a
   * volume, Regent may keep other directories in it.
   */
  void unlinkWal() throws IOException {
    Path wal = server.layout().wal();
    if (server.files().isSymbolicLink(wal)) {
      for (Path entry : new LinkedDirectories(server.layout()).entriesOf(wal, Optional.empty())) {
        server.files().deleteTree(entry);
      }
      server.files().write(walNote(), server.files().readLink(wal).toString());
      server.files().delete(wal);
    }
  }

  /** Puts back the link that {@link #unlinkWal} has removed, if there is one. */
  void relinkWal() throws IOException {
    Optional<String> target = server.files().read(walNote());
    if (target.isEmpty()) {
      return;
    }
    if (isUnderWay() && !directory.isAbsent()) {
      server.files().deleteTree(server.layout().wal());
      server.files().link(server.layout().wal(), Path.of(target.get()));
    }
    server.files().delete(walNote());
  }

  private Path walNote() throws IOException {
    return server.layout().sibling("wal_link");
  }

  /**
   * Marks the directory as not intact, kills the server, and deletes the control file, so that the
   * directory cannot be started by hand either. The record of damaged pages is deleted too, because
   * it describes the old files (Q1).
   */
  private void begin(String marker) throws JobFailed, IOException {
    directory.markNotIntact(marker);
    server.kill();
    server.files().delete(server.layout().data().resolve("global/pg_control"));
    server.files().delete(server.layout().pageRecord());
  }

  /**
   * Records that the old files were deleted for an operator's order to reinitialize in place.
   *
   * @param order the revision of that order
   */
  void noteOrder(Revision order) throws IOException {
    server.files().write(orderNote(), order.toString());
  }

  /**
   * Returns whether the copy for this operator's order is already in place. A repeated job must not
   * delete that copy again.
   */
  boolean hasReplacedFor(Revision order) throws IOException {
    return server.files().read(orderNote()).equals(Optional.of(order.toString()))
        && !isUnderWay()
        && !directory.isAbsent();
  }

  private Path orderNote() throws IOException {
    return server.layout().sibling("overwritten_for");
  }
}
