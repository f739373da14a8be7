package dev.regent.agent.engine.postgres.server;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.DataVolume;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.Revision;
import dev.regent.protocol.Term;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Inspects and replaces the data directory, and keeps the marker files that record its state.
 *
 * <p>The owner marker names the database cluster that the directory belongs to. The not-intact
 * marker exists while a rewind or a replacement of the directory is unfinished, and contains the
 * reason. The cut marker records the standby's promise to follow no older primary.
 */
public record DataDirectory(PostgresSettings settings, Layout layout, PostgresFiles files) {
  public static final String KEPT_BEFORE = "kept_before";

  public static final String KEPT = "kept";

  /**
   * A data directory that a restore has replaced is renamed with a suffix that begins with this.
   */
  public static final String KEPT_BY_RESTORE = "kept_restore_";

  /**
   * A data directory that an upgrade has replaced is renamed with a suffix that begins with this.
   */
  public static final String KEPT_BY_UPGRADE = "kept_upgrade_";

  /** The reason in the not-intact marker when a rewind is planned but has changed nothing yet. */
  public static final String TO_BE_REWOUND = "to-be-rewound";

  /**
   * The reason in the not-intact marker while pgBackRest overwrites the directory with a backup.
   */
  public static final String BEING_REPAIRED = "repaired";

  /** The name of every hidden file that Regent keeps in a data directory begins with this. */
  private static final String HIDDEN = ".regent_";

  private static final Path SIGNAL_TARGET = Path.of("/dev/null");

  public static DataDirectory of(ServerContext server) {
    return new DataDirectory(server.settings(), server.layout(), server.files());
  }

  /**
   * Returns whether there is no database. A directory that holds only Regent's leftovers counts as
   * empty.
   */
  public boolean isAbsent() throws IOException {
    return files.holdsOnly(layout.place(), DataDirectory::isLeftover);
  }

  /** Empties a directory in which {@link #isAbsent} has found no database. */
  public void removeLeftovers() throws IOException {
    if (files.isDirectory(layout.place())) {
      for (Path entry : files.list(layout.place())) {
        if (isLeftover(String.valueOf(entry.getFileName()))) {
          files.deleteUnsynced(entry);
        }
      }
    }
  }

  /**
   * Returns whether a file may remain when an operator empties the directory. {@code rm -r *} skips
   * the hidden files, and Regent may create standby.signal for a start just afterward.
   */
  private static boolean isLeftover(String name) {
    return name.startsWith(HIDDEN) || name.startsWith(Layout.SIGNAL);
  }

  /**
   * Removes the data directory if it is empty and PostgreSQL's user cannot access it, as when root
   * has created it.
   */
  void removeIfEmptyAndClosed() throws IOException {
    try {
      var _ = isAbsent();
    } catch (AccessDeniedException closed) {
      try {
        files.delete(layout.place());
      } catch (IOException notEmpty) {
        closed.addSuppressed(notEmpty);
        throw closed;
      }
    }
  }

  /** Moves a complete directory into place, after {@link #isAbsent} has found no database there. */
  public void replaceAbsent(Path whole) throws IOException {
    removeLeftovers();
    // The rename replaces an empty directory atomically, so a link to it never dangles.
    files.rename(whole, layout.place());
  }

  /**
   * Moves the data directory aside to make way for a base backup. The directory that was moved
   * aside last time stays until the new standby streams (D1).
   */
  public void putAside() throws IOException {
    Path kept = layout.sibling(KEPT);
    if (files.isDirectory(kept)) {
      deleteKeptBefore();
      new ReplacedDirectories(layout, this).unlinkReused(kept);
      files.rename(kept, layout.sibling(KEPT_BEFORE));
    }
    files.rename(layout.place(), kept);
  }

  /** Deletes the older of the two directories that base backups have replaced. */
  public void deleteKeptBefore() throws IOException {
    new ReplacedDirectories(layout, this).deleteNow(layout.sibling(KEPT_BEFORE));
  }

  /** Returns the replaced data directories that are kept, the oldest first. */
  public List<Path> kept() throws IOException {
    return new ReplacedDirectories(layout, this).oldestFirst();
  }

  /** Deletes one of the {@link #kept} directories, except for its unarchived WAL (D3). */
  public void deleteKept(Path kept) throws IOException {
    new ReplacedDirectories(layout, this).deleteEarly(kept);
  }

  /**
   * Fails if the data directory's volume is not mounted, or if the directory cannot be replaced by
   * a rename.
   */
  public void requirePlace() throws JobFailed, IOException {
    requireMounted();
    refuse(mountPoint());
  }

  /**
   * Checks like {@link #requirePlace}, but accepts a data directory that is itself a mount point,
   * because its contents can be replaced.
   */
  public void requirePlaceToOverwrite() throws JobFailed, IOException {
    requireMounted();
    refuse(volumeInside());
  }

  private static void refuse(Optional<String> unfitLayout) throws JobFailed {
    if (unfitLayout.isPresent()) {
      throw JobFailed.stop(ProblemCode.MOUNT_POINT, unfitLayout.get());
    }
  }

  private void requireMounted() throws JobFailed, IOException {
    Path place = layout.place();
    if (files.isSymbolicLink(layout.data()) && !files.isDirectory(place)) {
      throw JobFailed.stop(
          ProblemCode.LINK_TO_NOTHING,
          "data directory %s is a link to %s, which does not exist; mount its volume, or create it"
              .formatted(layout.data(), place));
    }
    Optional<String> missing = isAbsent() ? DataVolume.of(place).missing() : Optional.empty();
    if (missing.isPresent()) {
      throw JobFailed.stop(ProblemCode.NOT_MOUNTED, missing.get());
    }
  }

  public boolean isMountPoint() throws IOException {
    return RelocatedDirectories.isMountPoint(files, layout.place());
  }

  /**
   * Returns why the data directory cannot be replaced by a rename, if it cannot. For such a
   * directory, the coordinator accepts an order to replace it in place only if this text contains
   * {@code reinit --in-place}.
   */
  public Optional<String> mountPoint() throws IOException {
    Optional<String> inside = volumeInside();
    if (inside.isPresent() || !isMountPoint()) {
      return inside;
    }
    return Optional.of(
        ("only regent reinit --in-place can replace the data directory %s, which is a mount point;"
                + " for any other copy, move the database to a directory in it, such as %s, and"
                + " set data-directory to that")
            .formatted(layout.data(), layout.data().resolve(settings.database().name())));
  }

  /**
   * Returns why a tablespace, WAL directory or mount point inside the data directory prevents its
   * replacement. A mounted volume would move away with the old directory, and hide new files after
   * a reboot.
   */
  private Optional<String> volumeInside() throws IOException {
    Path data = layout.data();
    for (Path target : RelocatedDirectories.targetsOf(files, data)) {
      if (RelocatedDirectories.isInside(files, target, layout.place())) {
        return Optional.of(
            ("%s lies inside the data directory, which therefore cannot be replaced by a copy;"
                    + " stop this node, move it outside, and correct the link to it")
                .formatted(Quote.forMessage(target.toString())));
      }
    }
    return RelocatedDirectories.mountBelow(files, layout.place())
        .map(point ->
            ("%s is a mount point, so the data directory around it cannot be replaced by a copy;"
                    + " stop this node, mount the volume elsewhere, and put a symbolic link here")
                .formatted(Quote.forMessage(point)));
  }

  /**
   * Refuses a directory without this database cluster's owner marker, which Regent must not touch
   * (D2).
   */
  public void requireOurs() throws JobFailed, IOException {
    Optional<String> owner = files.read(layout.owner()).map(String::strip);
    // An interrupted rewind can leave the owner marker empty, because pg_rewind first empties every
    // file that it is going to fetch, and fills it later.
    boolean emptiedByRewind = owner.filter(name -> name.trim().isEmpty()).isPresent() && !isWhole();
    // pgBackRest keeps a manifest here until its restore has ended. The backup that it restores may
    // have no owner marker.
    boolean isHalfRepaired =
        isNotIntactFor(BEING_REPAIRED) && files.exists(layout.data().resolve("backup.manifest"));
    if (!emptiedByRewind
        && !isHalfRepaired
        && !owner.equals(Optional.of(settings.database().name()))) {
      throw JobFailed.stop(
          ProblemCode.NOT_OURS,
          "data directory %s is not empty and belongs to %s, not to database %s; empty it or name"
                  .formatted(
                      layout.data(),
                      owner.orElse("an unknown database cluster"),
                      settings.database())
              + " another directory");
    }
  }

  /**
   * Creates the files that every managed directory has: the signal file (H1) and the owner marker.
   */
  public void mark(Path directory) throws IOException {
    // The source of a copy may have a leftover recovery.signal, which must not make the copy look
    // like a restore.
    files.deleteUnsynced(Layout.recoverySignal(directory));
    new ManualPromotion(layout).clear(directory);
    putStandbySignal(directory);
    files.write(Layout.owner(directory), settings.database() + "\n");
  }

  /**
   * Makes every start begin in recovery (H1). The signal file is a symbolic link, which PostgreSQL
   * follows at startup but base backups omit, so that a restored backup can leave recovery. The
   * link points outside the directory, since pgBackRest otherwise refuses the backup.
   */
  public void putStandbySignal(Path directory) throws IOException {
    files.link(directory.resolve(Layout.SIGNAL), SIGNAL_TARGET);
  }

  /**
   * Puts the signal file back before a start, or after a promotion by Regent. If it is gone for any
   * other reason, the directory is first marked as promoted by hand (A2).
   */
  public void restoreStandbySignal() throws IOException {
    ManualPromotion manual = new ManualPromotion(layout);
    manual.record();
    putStandbySignal(layout.data());
    manual.endOwn();
  }

  /**
   * Creates the signal file again unless it is in place. A primary that holds a lease needs it too,
   * even if it was started before Regent (H1). Its WAL is the ledger's from then on (A2).
   */
  public void keepStandbySignal() throws IOException {
    if (!files.isSymbolicLink(layout.standbySignal())) {
      putStandbySignal(layout.data());
    }
    new ManualPromotion(layout).forget();
  }

  /**
   * Writes the signal file as a plain file instead of a link. pg_rewind sees the source server's
   * standby.signal as a plain file, and refuses to run if the same name is a link here.
   */
  public void putPlainStandbySignal() throws IOException {
    files.write(layout.standbySignal(), "");
  }

  /** Returns false while a rewind or a replacement of the directory is unfinished (S2). */
  public boolean isIntact() {
    return files.notExists(layout.notIntactMarker());
  }

  /**
   * Returns whether all data is still here, so that the server can start. Unlike {@link #isIntact},
   * this is also true while a rewind is planned but has not begun, so it must not decide whether
   * the node may become the primary (S2).
   */
  public boolean isWhole() throws IOException {
    return isIntact() || isNotIntactFor(TO_BE_REWOUND);
  }

  /** Returns whether the directory is marked as not intact for this reason. */
  public boolean isNotIntactFor(String why) throws IOException {
    return files
        .read(layout.notIntactMarker())
        .filter(text -> text.strip().equals(why))
        .isPresent();
  }

  public void markNotIntact(String why) throws IOException {
    files.write(layout.notIntactMarker(), why + "\n");
  }

  public void markIntact() throws IOException {
    files.delete(layout.notIntactMarker());
  }

  public void markCut(Revision revision) throws IOException {
    files.writeIfDifferent(
        layout.cutMarker(), revision.term().number() + " " + revision.index() + "\n");
  }

  public Optional<Revision> cut() throws IOException {
    return files
        .read(layout.cutMarker())
        .map(text -> text.strip().split(" ", -1))
        .map(
            fields -> new Revision(new Term(Long.parseLong(fields[0])), Long.parseLong(fields[1])));
  }

  public void removeCut() throws IOException {
    files.delete(layout.cutMarker());
  }
}
