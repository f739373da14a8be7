package dev.regent.agent.service.health.space;

import dev.regent.agent.engine.postgres.job.BackgroundTask;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.job.Waits;
import dev.regent.agent.engine.postgres.layout.RelationDirectories;
import dev.regent.agent.engine.postgres.layout.RolePasswords;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.standby.Checkpoints;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.agent.linux.files.PostgresFiles;
import dev.regent.protocol.text.ByteFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The SQL statements that free disk space. They run in the background, so that they never delay the
 * measurements.
 */
final class SpaceStatements {
  private static final Duration CHECKPOINT_PAUSE = Duration.ofSeconds(10);
  private static final Duration CANCEL_PAUSE = Duration.ofSeconds(2);
  private static final Pattern TEMPORARY = Pattern.compile("pgsql_tmp(\\d{1,9})\\..*");

  /**
   * Selects the client sessions that may be canceled. Those waiting for a synchronous standby are
   * excluded, because ending that wait would make an unconfirmed commit visible (S6).
   */
  private static final String CLIENTS =
      " FROM pg_stat_activity WHERE wait_event IS DISTINCT FROM 'SyncRep' AND usename <> ?"
          + " AND backend_type IN ('client backend', 'parallel worker')";

  private final ServerContext server;
  private final Consumer<String> history;
  private final BackgroundTask checkpointing = new BackgroundTask("space-checkpoint");
  private final BackgroundTask canceling = new BackgroundTask("space-cancel");
  private final BackgroundTask ending = new BackgroundTask("space-end-writers");

  SpaceStatements(ServerContext server, Consumer<String> history) {
    this.server = server;
    this.history = history;
  }

  void checkpoint() {
    checkpointing.startUnlessRunning(() -> {
      try {
        new Checkpoints(server).force();
      } finally {
        Waits.pause(CHECKPOINT_PAUSE);
      }
    });
  }

  void endWriters() {
    ending.startUnlessRunning(() -> {
      try (SqlSession session = server.sessions().fresh()) {
        int ended =
            session
                .rows(
                    "SELECT pg_terminate_backend(pid)" + CLIENTS + " AND backend_xid IS NOT NULL",
                    RolePasswords.SUPERUSER_ROLE)
                .size();
        if (ended > 0) {
          history.accept("ended the sessions that were still writing: " + ended);
        }
      }
    });
  }

  /**
   * Cancels the query with the largest temporary files on a volume.
   *
   * @param surveyed the size of all temporary files when the cancellation was decided. If half of
   *     that is gone by now, no query is canceled.
   */
  void cancelLargestQuery(Path volume, long surveyed) {
    canceling.startUnlessRunning(() -> {
      try {
        Map<Long, Long> sizes = temporaryBytesByProcess(volume);
        if (sizes.values().stream().mapToLong(Long::longValue).sum() > surveyed / 2) {
          cancel(Collections.max(sizes.entrySet(), Map.Entry.comparingByValue()));
        }
      } finally {
        Waits.pause(CANCEL_PAUSE);
      }
    });
  }

  private void cancel(Map.Entry<Long, Long> largest) throws JobFailed {
    try (SqlSession session = server.sessions().fresh()) {
      for (List<String> row :
          session.rows(
              "SELECT usename, pg_cancel_backend(pid)"
                  + CLIENTS
                  + " AND state !~ '^idle' AND pid = ?",
              RolePasswords.SUPERUSER_ROLE,
              largest.getKey())) {
        history.accept(
            "canceled the query of process %d (role %s), which had %s of temporary files"
                .formatted(
                    largest.getKey(),
                    Quote.forMessage(row.getFirst()),
                    ByteFormat.of(largest.getValue())));
      }
    }
  }

  /**
   * Returns the size of each process's temporary files on a volume. Unlike pg_ls_tmpdir, this
   * includes the directories that parallel queries share.
   */
  private Map<Long, Long> temporaryBytesByProcess(Path volume) throws IOException {
    PostgresFiles files = server.files();
    Map<Long, Long> sizes = new HashMap<>();
    for (Path tablespace : RelationDirectories.tablespaces(server.layout())) {
      Path directory = tablespace.resolve("pgsql_tmp");
      if (files.exists(directory) && files.device(directory) == files.device(volume)) {
        files.forEachEntry(
            directory,
            entry -> {
              Matcher name = TEMPORARY.matcher(String.valueOf(entry.getFileName()));
              if (name.matches()) {
                sizes.merge(Long.valueOf(name.group(1)), files.sizeOfTree(entry), Long::sum);
              }
            });
      }
    }
    return sizes;
  }
}
