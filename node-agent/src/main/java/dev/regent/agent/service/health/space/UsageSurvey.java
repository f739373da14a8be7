package dev.regent.agent.service.health.space;

import dev.regent.agent.engine.postgres.KeptFiles;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.layout.RelationDirectories;
import dev.regent.agent.engine.postgres.layout.RelocatedDirectories;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.agent.linux.files.VolumeState;
import dev.regent.agent.service.health.core.SpaceUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out what occupies the space of a volume. It reads all of the server's directories there, so
 * it can take a long time.
 */
record UsageSurvey(ServerContext server, KeptFiles kept, Path volume) {
  private static final Logger LOG = LoggerFactory.getLogger(UsageSurvey.class);
  private static final String END =
      "CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END";

  /**
   * The WAL usage that only a running server can report: the slot that retains the most, and the
   * size of the segments before the current position.
   */
  private record Retained(Optional<SpaceUsage.Slot> slot, long pastBytes) {
    static final Retained NOTHING = new Retained(Optional.empty(), 0);
  }

  SpaceUsage run() throws IOException {
    Layout layout = server.layout();
    // Measure before and after the survey, so that growth in between is not counted as "other".
    long usedBefore = used();
    long tables = 0;
    long temporary = 0;
    for (Path tablespace : RelationDirectories.tablespaces(layout)) {
      long own = size(tablespace.resolve("pgsql_tmp"));
      temporary += own;
      tables += Math.max(0, size(tablespace) - own);
    }
    long keptBytes = keptBytes();
    long wal = size(layout.wal());
    long backlog = size(kept.unarchived().directory());
    long waiting = wal > 0 ? kept.waitingBytes() : 0;
    Retained retained = wal > 0 ? retained() : Retained.NOTHING;
    long needed = Math.max(waiting, retained.slot().map(SpaceUsage.Slot::bytes).orElse(0L));
    long known = tables + temporary + wal + backlog + keptBytes + size(layout.reserve());
    return new SpaceUsage(
        tables,
        temporary,
        wal,
        waiting + backlog,
        retained.slot(),
        Math.max(0, retained.pastBytes() - needed),
        keptBytes,
        Math.max(0, Math.min(usedBefore, used()) - known));
  }

  private long used() {
    return VolumeState.of(volume).map(VolumeState::usedBytes).orElse(0L);
  }

  private long keptBytes() throws IOException {
    List<Path> live = RelocatedDirectories.targetsOf(server.files(), server.layout().data());
    long bytes = 0;
    for (Path directory : kept.directories()) {
      bytes += size(directory);
      for (Path target : RelocatedDirectories.targetsOf(server.files(), directory)) {
        bytes += live.stream().anyMatch(one -> one.startsWith(target)) ? 0 : size(target);
      }
    }
    return bytes;
  }

  private long size(Path path) throws IOException {
    PostgresFiles files = server.files();
    return files.exists(path) && files.device(path) == files.device(volume)
        ? files.sizeOfTree(files.realPath(path))
        : 0;
  }

  private Retained retained() {
    try (SqlSession session = server.sessions().fresh()) {
      Optional<SpaceUsage.Slot> slot =
          session
              .rows(
                  "SELECT slot_name, greatest(0, "
                      + END
                      + " - restart_lsn) FROM pg_replication_slots"
                      + " WHERE restart_lsn IS NOT NULL ORDER BY restart_lsn LIMIT 1")
              .stream()
              .map(row -> new SpaceUsage.Slot(row.get(0), Long.parseLong(row.get(1))))
              .findFirst();
      String past =
          session.value(
              "SELECT coalesce(sum(size), 0) FROM pg_ls_waldir() WHERE CASE WHEN name ~ ?"
                  + " THEN ("
                  + END
                  + ") - (substr(name, 9, 8) || '/0')::pg_lsn"
                  + " >= (('x' || substr(name, 17))::bit(32)::bigint + 1) * size END",
              "^[0-9A-F]{24}$");
      return new Retained(slot, Long.parseLong(past));
    } catch (JobFailed down) {
      LOG.info("The WAL that slots retain was not measured: {}", SqlSession.briefly(down));
      return Retained.NOTHING;
    }
  }
}
