package dev.regent.agent.postgres.restore;

import dev.regent.agent.postgres.backup.Backup;
import dev.regent.agent.postgres.backup.BackupFailed;
import dev.regent.agent.postgres.backup.Catalog;
import dev.regent.agent.postgres.backup.PgBackRest;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.server.ControlFile;
import dev.regent.agent.postgres.server.CopyProgress;
import dev.regent.agent.postgres.server.ProgramVersion;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.PlainSql;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.restore.RestorePoint;
import dev.regent.protocol.restore.RestoreTarget;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A copy of the database that is restored from the repository beside a server's data directory, and
 * runs on another port. Nothing here changes that server or writes to the repository.
 *
 * <p>Every method blocks, and an interrupt cancels it. The copy's server ends with the platform
 * thread that started it, so one thread must use an instance from beginning to end.
 */
public final class RestoredCopy {
  private static final int PORT_OFFSET = 10_000;
  private static final int PORTS = 65_536;

  private final ServerContext live;
  private final CopyFiles files;
  private final PgBackRest tool;
  private final ServerContext server;
  private final CopyServer process;
  private final CopyReplay replay;
  private CopyProgress progress;
  private TimelineId archived = TimelineId.NONE;

  private RestoredCopy(ServerContext live, CopyFiles files, PgBackRest tool, int port)
      throws IOException {
    this.live = live;
    this.files = files;
    this.tool = tool;
    this.server = live.beside(files.directory(), files.run(), port);
    this.process = new CopyServer(server, tool.restoreCommand(files.directory()));
    this.replay = new CopyReplay(server, process);
    this.progress = server.copying();
  }

  /** Returns the copy of this name, on any free port. It has no files yet, or old ones. */
  public static RestoredCopy beside(ServerContext live, String name, PgBackRest tool)
      throws IOException {
    return new RestoredCopy(live, new CopyFiles(live.layout(), name), tool, freePort(0));
  }

  /** Returns the copy that an operator inspects. It has a usual port and reports its progress. */
  public static RestoredCopy forOperator(ServerContext live, PgBackRest tool) throws IOException {
    int port = freePort((live.settings().endpoint().port() + PORT_OFFSET) % PORTS);
    RestoredCopy copy = new RestoredCopy(live, RestoreSwap.copyOf(live.layout()), tool, port);
    copy.progress = live.copying();
    return copy;
  }

  private static int freePort(int preferred) throws IOException {
    try (ServerSocket probe = new ServerSocket(preferred)) {
      return probe.getLocalPort();
    } catch (IOException taken) {
      if (preferred == 0) {
        throw taken;
      }
      return freePort(0);
    }
  }

  /**
   * Restores the copy, and returns when it has paused at the target, closed to clients. A target
   * that the catalog rules out is refused before an existing copy is touched.
   *
   * @param history the timeline to follow; by default the newest one in the archive
   */
  public RestorePoint restore(RestoreTarget target, Optional<TimelineId> history)
      throws JobFailed, IOException {
    try {
      Catalog catalog = tool.catalog();
      archived = catalog.highestTimeline();
      Order order = new Order(target, history.orElse(catalog.newestTimeline()), catalog);
      List<Backup> backups = candidates(order);
      Optional<RestorePoint> point = resume(order);
      for (int i = 0; point.isEmpty() && i < backups.size(); i++) {
        point = restore(order, backups.get(i));
        if (point.isEmpty() && !process.lastErrors().matches(".*recovery (target|stop point).*")) {
          break;
        }
      }
      if (point.isEmpty()) {
        throw missed(order, backups.getLast());
      }
      return point.get();
    } catch (BackupFailed failed) {
      throw failed(failed.reason());
    }
  }

  /** Fails unless the repository can be read and belongs to this database. This is quick. */
  public void requireRepository() throws JobFailed, IOException {
    try {
      requireOwn(tool.info().systemId());
    } catch (BackupFailed failed) {
      throw failed(failed.reason());
    }
  }

  private void requireOwn(Optional<SystemId> stanza) throws JobFailed, IOException {
    String place = tool.repository().place();
    if (stanza.isEmpty()) {
      throw failed(
          "the repository %s has no backups of this database; check that it is mounted"
              .formatted(place));
    }
    Optional<SystemId> own = ControlFile.systemIdOf(live.files(), live.layout().data());
    if (own.isPresent() && !own.equals(stanza)) {
      throw failed(
          "the repository %s belongs to another database cluster; check what is mounted there"
              .formatted(place));
    }
  }

  private record Order(RestoreTarget target, TimelineId timeline, Catalog catalog) {}

  /**
   * Returns the backups to try, newest first. Only the WAL shows whether a transaction or a restore
   * point lies after a backup.
   */
  private List<Backup> candidates(Order order) throws JobFailed, IOException, BackupFailed {
    Catalog catalog = order.catalog();
    requireOwn(catalog.systemId());
    List<Backup> usable = catalog.usableOn(order.timeline()).reversed();
    if (usable.isEmpty()) {
      throw failed("the repository has no usable backup for timeline " + order.timeline());
    }
    int major = ProgramVersion.majorOf(server);
    if (catalog.major() != major) {
      throw failed(
          "the backups are of PostgreSQL %d, but this node has %d"
              .formatted(catalog.major(), major));
    }
    Optional<String> gap = catalog.firstMissing(order.timeline(), usable.getFirst());
    if (order.target() instanceof RestoreTarget.End && gap.isPresent()) {
      throw failed(
          "the archive lacks the WAL segment %s; name an earlier time".formatted(gap.get()));
    }
    return order.target() instanceof RestoreTarget.Time(Instant at)
        ? List.of(catalog.backupFor(order.timeline(), at))
        : usable;
  }

  /** Continues the replay of an existing copy, if it has not passed the target. */
  private Optional<RestorePoint> resume(Order order) throws JobFailed, IOException {
    List<String> note = live.files().read(files.targetNote()).orElse("").lines().toList();
    Layout layout = server.layout();
    boolean isInRecovery =
        live.files().exists(layout.standbySignal())
            || live.files().exists(Layout.recoverySignal(layout.data()));
    if (note.size() != 3
        || !isInRecovery
        || !note.get(1).equals(order.timeline().toString())
        || !isNotBefore(order.target(), note.get(2))) {
      return Optional.empty();
    }
    if (process.isRunning() && note.get(2).equals(order.target().text())) {
      return point(order, note.getFirst(), replay.look());
    }
    process.stop();
    return replay(order, note.getFirst());
  }

  private static boolean isNotBefore(RestoreTarget target, String reached) {
    return (target instanceof RestoreTarget.Time(Instant at) && reached.matches("[\\d:.TZ-]+"))
        ? !at.isBefore(Instant.parse(reached))
        : target.text().equals(reached);
  }

  private Optional<RestorePoint> restore(Order order, Backup backup)
      throws JobFailed, IOException, BackupFailed {
    files.requireSpace(backup);
    try (var _ = progress.of(List.of(files.directory()), backup.databaseBytes())) {
      files.restore(tool, backup);
    }
    return replay(order, backup.label());
  }

  private Optional<RestorePoint> replay(Order order, String backup) throws JobFailed, IOException {
    String note = String.join("\n", backup, order.timeline().toString(), order.target().text());
    live.files().write(files.targetNote(), note);
    var reached = replay.run(order.target(), order.timeline(), order.catalog());
    if (reached.isEmpty()) {
      live.files().delete(files.targetNote());
    }
    return point(order, backup, reached);
  }

  private static Optional<RestorePoint> point(
      Order order, String backup, Optional<CopyReplay.Look> reached) {
    return reached.map(look -> {
      TimelineId owner =
          order.catalog().archive().history(order.timeline()).ownerOf(look.position());
      return new RestorePoint(new WalPosition(owner, look.position()), look.lastCommit(), backup);
    });
  }

  private JobFailed missed(Order order, Backup oldest) throws IOException {
    return failed(
        "recovery did not reach %s%s: %s; see %s"
            .formatted(
                order.target().text(),
                order
                    .catalog()
                    .firstMissing(order.timeline(), oldest)
                    .map(", and the archive lacks the WAL segment %s"::formatted)
                    .orElse(""),
                process.lastErrors(),
                process.log()));
  }

  /** Returns the highest timeline that the archive had at the last restore. */
  public TimelineId highestArchivedTimeline() {
    return archived;
  }

  /** Returns the copy's own server. Regent's passwords work there only after {@link #promote}. */
  public ServerContext server() {
    return server;
  }

  /** Returns a superuser's connection to the running copy, which needs no password. */
  public PlainSql sql() throws IOException {
    return process.sql();
  }

  public boolean isRunning() {
    return process.isRunning();
  }

  /**
   * Lets clients read the tables that were locked exclusively at the target, as a table is just
   * before it is dropped. Only the end of recovery releases such a lock. The copy then runs as a
   * standby of a timeline that is never used, so the next {@link #restore} begins at a backup.
   */
  public void releaseLocks() throws JobFailed, IOException {
    if (process.sql().rows("SELECT 1 FROM pg_locks WHERE mode = 'AccessExclusiveLock'").isEmpty()) {
      return;
    }
    live.files().write(files.targetNote(), "recovery has ended");
    promotion().endRecovery();
    process.stop();
    promotion().restart();
  }

  /** Admits the clients that the live server admits. */
  public void admitClients() throws IOException {
    process.admit(live.config().access().toOpenWith().getFirst().text());
  }

  /**
   * Ends the recovery on exactly this timeline, and gives Regent's roles this node's passwords. The
   * copy is then writable, but closed to clients.
   */
  public void promote(TimelineId timeline) throws JobFailed, IOException {
    live.files().delete(files.targetNote());
    promotion().promote(timeline);
  }

  /** Shuts a promoted copy down. It is then a data directory that Regent can start. */
  public void finish() throws JobFailed, IOException {
    promotion().finish();
  }

  /** Moves a finished copy on to a later timeline. */
  void promoteAgain(TimelineId timeline) throws JobFailed, IOException {
    promotion().restart();
    promote(timeline);
  }

  private CopyPromotion promotion() {
    return new CopyPromotion(live.layout(), tool, replay);
  }

  /** Stops the server. Returns whether the files can serve for another target. */
  public boolean stop() throws JobFailed, IOException {
    process.stop();
    return live.files().exists(files.targetNote());
  }

  /** Keeps the tablespaces of a finished copy that is moved into place from being discarded. */
  public Path release() throws IOException {
    files.release();
    return files.directory();
  }

  /** Kills the copy and deletes its files. */
  public void discard() throws JobFailed, IOException {
    files.delete();
  }

  /** Deletes what an earlier daemon has left of the copy of this name. */
  public static void discard(ServerContext live, String name) throws JobFailed, IOException {
    new CopyFiles(live.layout(), name).delete();
  }

  static JobFailed failed(String why) {
    return JobFailed.stop(ProblemCode.RESTORE_FAILED, why);
  }
}
