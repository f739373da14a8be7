package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.archive.ArchiveGate;
import dev.regent.agent.engine.postgres.archive.RestoreCommand;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.ProblemCode;
import dev.regent.protocol.report.Step;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A new data directory for a standby, which the operator's {@code copy-program} restores from a
 * backup, so that the primary need not send the whole database. If the result is unusable, Regent
 * raises a warning and takes a base backup from the primary instead.
 */
record BackupCopy(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCopy.class);
  private static final String LABEL = "backup_label";
  private static final Pattern START =
      Pattern.compile("START WAL LOCATION: (\\S+) \\(file ([0-9A-F]{8})[0-9A-F]{16}\\)");

  /**
   * Has the program fill the empty directory {@code side}, and returns whether a standby of the
   * upstream can start from the result.
   *
   * @param isShort whether the program must be ended for lack of room (F9)
   */
  boolean isMade(
      UpstreamServer upstream, Path side, UpstreamServer.Sizes sizes, BooleanSupplier isShort)
      throws JobFailed, IOException {
    Optional<Path> program = server.settings().copyProgram();
    if (program.isEmpty()) {
      return false;
    }
    server.warnings().set(WarningCode.COPY_PROGRAM, Optional.empty());
    if (!sizes.tablespaces().isEmpty() || server.files().isSymbolicLink(server.layout().wal())) {
      giveUp(upstream, "it would overwrite this node's tablespaces or its linked pg_wal");
      return false;
    }
    try (var _ = server.copying().as(Step.Kind.RESTORE).of(List.of(side), sizes.all())) {
      Optional<String> problem = run(program.get(), upstream, side, isShort);
      problem.ifPresent(why -> giveUp(upstream, why));
      return problem.isEmpty();
    }
  }

  /** Returns whether a failed start could be due to a damaged backup or a gap in the archive. */
  static boolean isToBlame(JobFailed failed) {
    return List.of(ProblemCode.NOT_STREAMING, ProblemCode.DIED_AT_START, ProblemCode.START_TIMEOUT)
        .contains(failed.code());
  }

  /**
   * Reports why a restored backup is not used, so that a base backup is taken from the upstream
   * instead. Without a {@code copy-program}, the backup can only have come from a repair out of
   * Regent's own backups ({@link BackupRepair}), and the reason is only logged.
   */
  void giveUp(UpstreamServer upstream, String why) {
    if (server.settings().copyProgram().isEmpty()) {
      LOG.warn("Copying the primary, because the repaired standby cannot follow it: {}", why);
      return;
    }
    String text =
        "copy-program gave no usable backup, so the base backup comes from "
            + upstream.upstream().node();
    server.warnings().set(WarningCode.COPY_PROGRAM, Optional.of(text + ": " + why));
  }

  /** Removes the program's {@code restore_command} once the standby streams. */
  void finish() throws JobFailed, IOException {
    new ArchiveGate(server).close();
    server.config().removeFromAutoConf(RestoreCommand.SETTING::equals);
    server.files().delete(Layout.restoredMarker(server.layout().data()));
  }

  private Optional<String> run(
      Path program, UpstreamServer upstream, Path side, BooleanSupplier isShort)
      throws JobFailed, IOException {
    try {
      server
          .helpers()
          .runWhileRoomLasts(
              Tool.other("copy-program"),
              List.of(program.toString(), side.toString()),
              BaseBackup.LIMIT,
              isShort);
    } catch (JobFailed failed) {
      if (Thread.currentThread().isInterrupted() || failed.code() == ProblemCode.NO_SPACE) {
        throw failed;
      }
      return Optional.of(String.valueOf(failed.getMessage()));
    }
    Optional<String> problem = objection(upstream, side);
    if (problem.isEmpty()) {
      // Remove the signal files that the program has left. Regent adds its own standby.signal
      // later, because the server must start as a standby (H1) and follow the newest timeline.
      server.files().deleteUnsynced(Layout.recoverySignal(side));
      server.files().deleteUnsynced(side.resolve(Layout.SIGNAL));
      LOG.info("copied by {}", program);
    }
    return problem;
  }

  private Optional<String> objection(UpstreamServer upstream, Path side)
      throws JobFailed, IOException {
    Optional<SystemId> copied = ControlFile.systemIdOf(server.files(), side);
    if (!copied.equals(Optional.of(upstream.upstream().systemId()))) {
      return Optional.of(
          copied
              .map("the backup belongs to another database cluster, %s"::formatted)
              .orElse("it copied no database"));
    }
    Matcher start = START.matcher(server.files().read(side.resolve(LABEL)).orElse(""));
    if (!start.find()) {
      return Optional.of("the result is not a base backup, because it has no " + LABEL);
    }
    TimelineId timeline = new TimelineId(Integer.parseInt(start.group(2), 16));
    WalPosition begin = new WalPosition(timeline, Lsn.parse(start.group(1)));
    if (!upstream.history().contains(begin)) {
      return Optional.of("the backup begins at %s, which a failover left behind".formatted(begin));
    }
    return hasArchive(side) || upstream.hasWalFrom(begin)
        ? Optional.empty()
        : Optional.of(
            "WAL from %s is gone, and postgresql.auto.conf has no restore_command"
                .formatted(begin.lsn()));
  }

  private boolean hasArchive(Path side) throws IOException {
    return server
        .files()
        .read(side.resolve("postgresql.auto.conf"))
        .orElse("")
        .lines()
        .anyMatch(line -> line.strip().startsWith("restore_command"));
  }
}
