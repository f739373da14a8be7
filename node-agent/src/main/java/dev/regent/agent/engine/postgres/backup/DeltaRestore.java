package dev.regent.agent.engine.postgres.backup;

import dev.regent.agent.engine.postgres.process.ToolRunner;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.protocol.report.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Makes a node's own data directory equal to a backup. pgBackRest compares checksums and fetches
 * only the files that differ, so a second run continues where an interrupted run stopped.
 */
public record DeltaRestore(ServerContext server, PgBackRest tool, Backup backup) {
  private static final int MAX_PROCESSES = 8;

  /**
   * Runs the restore, and records its process so that the next daemon can kill it if this daemon
   * dies (H3). The caller replaces the recovery settings that pgBackRest writes.
   *
   * @param tablespaces the location of each tablespace on this node, by OID
   */
  public void run(Map<String, Path> tablespaces) throws BackupFailed, IOException {
    AtomicLong done = new AtomicLong();
    long total = backup.databaseBytes();
    ToolRunner helpers = server.helpers();
    boolean hasTables = server.files().exists(server.layout().data().resolve("base"));
    Step.Kind kind = hasTables ? Step.Kind.REPAIR : Step.Kind.RESTORE;
    try (var _ = server.copying().as(kind).of(done::get, total)) {
      var ended =
          new PgBackRestProcess(server.settings(), command(tablespaces), PgBackRest.COPY_LIMIT)
              .run(
                  PgBackRestProcess.progress(share -> done.set((long) (share * total))),
                  helpers::note);
      tool.outputOf(ended);
    } finally {
      helpers.forgetNoted();
    }
  }

  private List<String> command(Map<String, Path> tablespaces) throws IOException {
    List<String> command = tool.restoring(backup.label(), server.layout().place());
    command.addAll(List.of("--delta", "--log-level-console=detail"));
    if (!tool.repository().options().containsKey("process-max")) {
      // Use several CPUs, because PostgreSQL is stopped and does not need them.
      int processors = Runtime.getRuntime().availableProcessors();
      command.add("--process-max=" + Math.clamp(processors, 2, MAX_PROCESSES));
    }
    tablespaces.forEach((oid, place) -> command.add("--tablespace-map=" + oid + "=" + place));
    return command;
  }
}
