package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job;
import dev.regent.agent.engine.postgres.archive.UnarchivedWal;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.Room;
import dev.regent.agent.linux.files.Volumes;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.text.ByteFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where the parts of a new copy of the upstream ({@link BaseBackup}) go on this node, and whether
 * their volumes have room for them (F9). Each tablespace, and a pg_wal that is a link, needs its
 * room on its own volume.
 */
record CopyVolumes(ServerContext server, DataDirectory directory, UpstreamServer.Sizes sizes) {
  private static final Logger LOG = LoggerFactory.getLogger(CopyVolumes.class);

  /**
   * The space for the marker files that an {@link Overwrite} writes before it deletes the old data.
   * This much must be free even for a copy that takes the place of that data.
   */
  private static final long MARKER_BYTES = 1 << 20;

  /**
   * Returns the directory into which a copy is written. If the data directory is a mount point, the
   * copy goes inside it, because a sibling would be on another volume.
   */
  static Path side(DataDirectory directory) throws IOException {
    return directory.isMountPoint()
        ? directory.layout().place().resolve("pg_regent_new")
        : directory.layout().sibling(BaseBackup.NEW);
  }

  /**
   * Returns the path to which a suffix is added to name the copy's WAL directory. It is empty
   * unless pg_wal is a link.
   */
  Optional<Path> walOrigin() throws IOException {
    Path wal = server.layout().wal();
    return server.files().isSymbolicLink(wal)
        ? Optional.of(RelocatedDirectories.origin(server.files(), wal))
        : Optional.empty();
  }

  /**
   * Returns the path to which a suffix is added to name a tablespace's directory in the copy. A
   * tablespace that this node has stays on its present volume. Any other tablespace goes next to
   * the path that it has on the source. If a restore has placed it beside the source's data
   * directory, it goes beside this node's data directory instead.
   */
  Path origin(UpstreamServer.Tablespace tablespace) throws IOException {
    Path own = server.layout().data().resolve("pg_tblspc").resolve(tablespace.oid());
    if (server.files().isSymbolicLink(own) && server.files().isDirectory(own)) {
      return RelocatedDirectories.origin(server.files(), own);
    }
    return tablespace.location().toString().contains(".regent_" + Layout.TABLESPACES)
        ? unmapped().resolve(tablespace.oid())
        : RelocatedDirectories.origin(server.files(), tablespace.location());
  }

  Path unmapped() throws IOException {
    return server.layout().sibling(Layout.TABLESPACES);
  }

  /**
   * Returns whether the copy can be made now, without giving up the data directory first.
   *
   * @param keepsOld whether the present data directory stays beside the finished copy
   */
  boolean fitsBeside(boolean keepsOld) throws IOException {
    return !directory.isMountPoint() && fits(keepsOld);
  }

  private boolean fits(boolean keepsOld) throws IOException {
    return lacking(keepsOld, List.of()).isEmpty();
  }

  /**
   * Returns whether the copy would fit after deleting the data directory and the replaced data
   * directories that are still kept.
   */
  boolean fitsInPlace() throws IOException {
    return lackingInPlace().isEmpty();
  }

  /**
   * Returns the space requirements for restoring a backup of this size. A backup is larger than the
   * source if the source has shrunk since the backup was taken.
   */
  CopyVolumes forBackup(long bytes) {
    long data = sizes.data() + Math.max(0, bytes - sizes.all());
    return new CopyVolumes(
        server, directory, new UpstreamServer.Sizes(data, sizes.wal(), sizes.tablespaces()));
  }

  /** Fails unless the copy {@link #fitsInPlace}. */
  void requireRoomInPlace() throws JobFailed, IOException {
    Optional<Volumes.Need> lack = lackingInPlace();
    if (lack.isPresent()) {
      throw tooSmall(lack.get());
    }
  }

  /**
   * Deletes the data directories that earlier copies have replaced and that are still kept, the
   * oldest first, until the copy fits (D1). If the copy would not fit without them either, this
   * deletes none and fails.
   */
  void makeRoom(boolean keepsOld, Job.Follow job) throws JobFailed, IOException {
    if (fits(keepsOld)) {
      return;
    }
    List<Path> kept = directory.kept();
    Optional<Volumes.Need> lack = lacking(keepsOld, kept);
    if (lack.isEmpty()) {
      deleteKeptUntilItFits(keepsOld, List.of());
      lack = lacking(keepsOld, List.of());
    }
    if (lack.isPresent()) {
      throw keepsOld && !job.toOtherSite() && fitsInPlace()
          ? noRoomForTwo(lack.get(), job)
          : tooSmall(lack.get());
    }
  }

  /** Does the same as {@link #makeRoom} for a copy that overwrites the data directory. */
  void makeRoomInPlace() throws JobFailed, IOException {
    requireRoomInPlace();
    deleteKeptUntilItFits(false, List.of(server.layout().place()));
  }

  private void deleteKeptUntilItFits(boolean keepsOld, List<Path> overwritten) throws IOException {
    for (Path one : directory.kept()) {
      if (lacking(keepsOld, overwritten).isPresent()) {
        LOG.warn("Deleting {} before its time, because a new copy needs the room", one);
        directory.deleteKept(one);
      }
    }
  }

  private Optional<Volumes.Need> lackingInPlace() throws IOException {
    List<Path> deleted = new ArrayList<>(directory.kept());
    deleted.add(server.layout().place());
    Optional<Volumes.Need> lack = lacking(false, deleted);
    return lack.isPresent() ? lack : Volumes.tooSmall(Map.of(side(directory), MARKER_BYTES));
  }

  /** Returns the first volume that would lack room after these data directories were deleted. */
  private Optional<Volumes.Need> lacking(boolean keepsOld, List<Path> deleted) throws IOException {
    Path side = side(directory);
    Map<Path, Long> needs = new LinkedHashMap<>(Map.of(side, sizes.data()));
    Path wal = walOrigin().map(origin -> Layout.beside(origin, BaseBackup.NEW)).orElse(side);
    needs.merge(wal, sizes.wal(), Long::sum);
    for (UpstreamServer.Tablespace tablespace : sizes.tablespaces()) {
      needs.merge(Layout.beside(origin(tablespace), BaseBackup.NEW), tablespace.bytes(), Long::sum);
    }
    for (Path one : deleted) {
      List<Path> parts = new ArrayList<>(new LinkedDirectories(server.layout()).ownEntries(one));
      parts.add(one);
      for (Path part : parts) {
        needs.merge(part, -server.files().sizeOfTree(part), Long::sum);
      }
    }
    if (deleted.contains(server.layout().place())) {
      // Deleting pg_wal does not free the space of unarchived WAL, which has a second hard link
      // elsewhere (D3).
      long held = server.files().sizeOfTree(new UnarchivedWal(server).directory());
      needs.merge(wal, held, Long::sum);
    }
    // A copy must normally leave enough free space that Regent does not have to stop writes (F9).
    // If no old directory is kept, it may use that space too, because a node with little free space
    // is more useful than a node without data.
    return keepsOld ? Room.lacking(needs) : Volumes.tooSmall(needs);
  }

  private static JobFailed tooSmall(Volumes.Need need) {
    return JobFailed.retry(
        ProblemCode.NO_SPACE,
        "a new copy lacks %s in %s, where %s are free; free some space, or enlarge the volume"
            .formatted(missing(need), need.place(), ByteFormat.of(need.usable())));
  }

  /**
   * Returns the error for a volume that cannot hold both the old data directory and the copy. The
   * error suggests {@code regent reinit --in-place}, but must not advise a command that would be
   * refused (I14). In protection mode, a standby may be unable to leave the synchronous set.
   * Commits would wait for it during a copy in place, so the coordinator refuses that command. For
   * such a node, the message tells the operator to add a standby or to change the mode first.
   */
  private JobFailed noRoomForTwo(Volumes.Need need, Job.Follow job) {
    String before =
        job.remedy().allowsRewind()
            ? "run"
            : "add a standby or change to availability mode, and then run";
    return JobFailed.retry(
        ProblemCode.NO_SPACE,
        ("a new copy beside the old data directory lacks %s in %s, where %s are free. Enlarge the"
                + " volume, or %s regent reinit --node %s --in-place, which deletes the old"
                + " directory first, with any commits that only this node has")
            .formatted(
                missing(need),
                need.place(),
                ByteFormat.of(need.usable()),
                before,
                server.settings().node()));
  }

  private static String missing(Volumes.Need need) {
    return ByteFormat.of(need.bytes() - need.usable());
  }
}
