package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.Job.Upstream;
import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.LinkedDirectories;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.RewindProgress;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.MaintenanceDatabase;
import dev.regent.agent.engine.postgres.sql.Roles;
import dev.regent.agent.engine.postgres.wal.ArchiveStatus;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.WalFiles;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs pg_rewind on a data directory that has diverged.
 *
 * <ol>
 *   <li>A marker file declares the directory not intact, so that the node is no candidate for
 *       promotion (S2).
 *   <li>The server is stopped cleanly. pg_rewind would otherwise run crash recovery itself, which
 *       fails because of standby.signal.
 *   <li>Three things are saved: the diverged WAL (D1), the WAL from the last common checkpoint on,
 *       which the rewound server must replay ({@link CheckpointWal}), and the node's own files,
 *       such as its certificates.
 *   <li>The marker records that pg_rewind begins, and pg_rewind runs.
 *   <li>The node's files, standby.signal and the file that names the directory's database cluster
 *       are put back, and the marker records that the rewind is done.
 *   <li>The WAL from the last common checkpoint on is put back.
 * </ol>
 *
 * <p>After an interruption before step 4 the next attempt rewinds again, and after one in step 4 or
 * 5 it takes a base backup. An interrupted step 6 is repeated. pg_rewind's answer "no rewind
 * required" counts as a failure, because the server would stay on its diverged timeline and try
 * forever to follow the primary.
 */
record Rewind(ServerContext server, DataDirectory directory) {
  private static final String BEGUN = "rewind";
  private static final String DONE = "rewound";

  /** How long pg_rewind may go without doing any work. Its total running time is not limited. */
  private static final Duration PATIENCE = Duration.ofHours(1);

  /** Returns whether the directory was rewound. If not, it must be reinitialized. */
  boolean run(UpstreamServer upstream, WalPosition end) throws JobFailed, IOException {
    WalPosition fork =
        upstream
            .history()
            .divergence(new FlushPosition(server.layout()).history(end.timeline()))
            .orElse(new WalPosition(end.timeline(), end.lsn()));
    long segmentBytes = FlushPosition.segmentBytes(upstream.session());
    if (upstream.session().database().equals(MaintenanceDatabase.USUAL)) {
      Roles.allowRewind(upstream.session());
    }
    directory.markNotIntact(DataDirectory.TO_BE_REWOUND);
    try (var _ = RewindProgress.begin(server)) {
      Optional<String> failure =
          new PatientShutdown(server).stopOrKill()
              ? rewind(upstream, new WalFiles(server.layout().wal(), segmentBytes), fork, end)
              : Optional.of("the shutdown of PostgreSQL made no progress");
      report(failure);
      return failure.isEmpty();
    }
  }

  /** Completes a rewind that {@link #isDone}; returns whether the server can recover from it. */
  boolean complete(UpstreamServer upstream) throws JobFailed, IOException {
    new CheckpointWal(server).putBack();
    Optional<Lsn> gap = new RecoveryWalCheck(server).gap(upstream);
    if (gap.isPresent()) {
      report(gap.map("neither this node nor the primary has the WAL from %s any more"::formatted));
    }
    return gap.isEmpty();
  }

  private void report(Optional<String> failure) {
    server
        .warnings()
        .set(
            WarningCode.REWIND_FAILED,
            failure.map(
                why -> "the rewind failed, so this node needed a full base backup: " + why));
  }

  /** Returns why the directory was not rewound, if it was not. */
  private Optional<String> rewind(
      UpstreamServer upstream, WalFiles wal, WalPosition fork, WalPosition end)
      throws JobFailed, IOException {
    LinkedDirectories linked = new LinkedDirectories(server.layout());
    DivergedWalBackup diverged = new DivergedWalBackup(server);
    Optional<String> noRoom = diverged.obstacle(wal, fork, end);
    Optional<String> obstacle = obstacle(linked).or(() -> noRoom);
    if (obstacle.isPresent()) {
      return obstacle;
    }
    List<String> command =
        command(upstream.upstream(), upstream.rewindRole(), upstream.session().database());
    diverged.keepWal(wal, fork, end);
    new CheckpointWal(server).keep(upstream, fork.lsn());
    NodeFiles own = new NodeFiles(directory);
    own.save();
    upstream.requireNotExcluded();
    directory.markNotIntact(BEGUN);
    directory.putPlainStandbySignal();
    try {
      own.prepareForRewind();
      String output =
          runWithArchive(server.helpers().onlyWhile(upstream::requireNotExcluded), command);
      own.restoreInto(server.layout().data());
      directory.mark(server.layout().data());
      if (output.contains("no rewind required")) {
        return Optional.of("pg_rewind did not recognize that the timelines have diverged");
      }
    } catch (JobFailed failed) {
      if (Thread.currentThread().isInterrupted()) {
        throw failed;
      }
      upstream.requireNotExcluded();
      return Optional.of(String.valueOf(failed.getMessage()));
    } catch (FileSystemException refused) {
      return Optional.of(Failure.describe(refused));
    }
    dropSourcesOwn(linked);
    directory.markNotIntact(DONE);
    own.discard();
    return Optional.empty();
  }

  /** Returns why pg_rewind must not run on this directory, if it must not. */
  private Optional<String> obstacle(LinkedDirectories linked) throws IOException {
    if (server.layout().mayHaveEncryptedPages()) {
      return Optional.of("pg_rewind can corrupt tables that pg_tde has encrypted");
    }
    return linked.nested().stream()
        .findFirst()
        .map("pg_rewind would have deleted %s, which belongs to a copy"::formatted);
  }

  /**
   * Removes what pg_rewind has copied but belongs only to the source: its .ready files, and
   * Regent's directories inside its tablespaces and WAL directory.
   */
  private void dropSourcesOwn(LinkedDirectories linked) throws IOException {
    ArchiveStatus copied = new ArchiveStatus(server.layout().wal(), server.files());
    copied.settleAll(copied.waitingFiles());
    for (Path place : linked.nested()) {
      if (linked.usersOf(place).isEmpty()) {
        server.files().deleteTree(place);
      }
    }
  }

  /**
   * Runs pg_rewind, and runs it again with the WAL archive if it could not read a WAL record. After
   * a restore, the timelines can have diverged so long ago that the WAL from that point is only in
   * the archive. The second run is safe, because pg_rewind reads that WAL before it changes
   * anything.
   */
  private String runWithArchive(ToolRunner tools, List<String> command)
      throws JobFailed, IOException {
    try {
      return tools.runWhileWorking(Tool.PG_REWIND, command, PATIENCE);
    } catch (JobFailed failed) {
      Optional<String> repository = server.files().read(server.layout().repository());
      if (repository.isEmpty() || !String.valueOf(failed.getMessage()).contains("WAL record at")) {
        throw failed;
      }
      return runFromArchive(tools, command, repository.get());
    }
  }

  private String runFromArchive(ToolRunner tools, List<String> command, String repository)
      throws JobFailed, IOException {
    // The added setting need not be removed afterwards, because pg_rewind replaces this file with
    // the source's.
    Path auto = server.layout().data().resolve("postgresql.auto.conf");
    try {
      PgBackRest tool =
          PgBackRest.beside(server.settings(), Repository.fromStored(repository), "rewind");
      String fetch = Quote.setting(tool.restoreCommand(server.layout().data()));
      server
          .files()
          .write(
              auto, server.files().read(auto).orElse("") + "\nrestore_command = " + fetch + "\n");
    } catch (BackupFailed failed) {
      throw new IOException(failed.reason(), failed);
    }
    List<String> fetching = new ArrayList<>(command);
    fetching.add("--restore-target-wal");
    return tools.runWhileWorking(Tool.PG_REWIND, fetching, PATIENCE);
  }

  /**
   * Returns whether pg_rewind was started but did not succeed, so that the directory cannot be
   * started.
   */
  boolean isUnfinished() throws IOException {
    return directory.isNotIntactFor(BEGUN);
  }

  /** Returns whether a rewind has succeeded, and its result is not yet known to be consistent. */
  boolean isDone() throws IOException {
    return directory.isNotIntactFor(DONE);
  }

  private List<String> command(Upstream upstream, String role, String database) {
    List<String> command = new ArrayList<>(List.of(server.settings().program("pg_rewind")));
    command.add("--progress");
    command.add("--target-pgdata=" + server.layout().data());
    command.add(
        "--source-server=" + server.config().conninfo(upstream, role) + " dbname=" + database);
    if (Versions.of(server.layout()) >= 13) {
      command.add("--no-ensure-shutdown");
    }
    return command;
  }
}
