package dev.regent.agent.engine.postgres.standby;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.SlotFailover;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a server write its buffers and remove the WAL that it no longer needs, whatever its role.
 */
public record Checkpoints(ServerContext server) {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpoints.class);
  private static final Duration LIMIT = Duration.ofMinutes(30);
  private static final Duration STEP = Duration.ofMillis(50);
  private static final Duration REPLAY_LIMIT = Duration.ofMinutes(1);

  public void force() throws JobFailed, IOException {
    try (SqlSession own = server.sessions().fresh()) {
      Optional<PostgresSettings.Peer> primary = SlotFailover.primary(server);
      if (primary.isPresent()
          && !RegentSettings.isDelayed(server.layout())
          && own.isTrue("SELECT pg_is_in_recovery()")) {
        replayOneOf(primary.get(), own);
      }
      own.runWithin(LIMIT, "CHECKPOINT");
    }
  }

  /**
   * Requests a checkpoint on the primary and waits until this standby has replayed it. A standby
   * can make a restartpoint only at a checkpoint record.
   */
  private void replayOneOf(PostgresSettings.Peer primary, SqlSession own) throws IOException {
    try (SqlSession other = server.sessions().on(primary.endpoint())) {
      other.runWithin(LIMIT, "CHECKPOINT");
      String at = other.value("SELECT checkpoint_lsn FROM pg_control_checkpoint()");
      server
          .waits()
          .until(() -> own.isTrue("SELECT pg_last_wal_replay_lsn() > ?", at), STEP, REPLAY_LIMIT);
    } catch (JobFailed away) {
      LOG.info(
          "{} made no checkpoint for this standby: {}", primary.node(), SqlSession.briefly(away));
    }
  }
}
