package dev.regent.agent.engine.postgres.recovery;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.RegentSettings;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the replay delay that the operator has set for this server. The delay is stored in a
 * settings file beside the data directory, so it holds for every start, even before the daemon has
 * heard from its leader. Otherwise a reboot would immediately replay the WAL that should wait.
 *
 * <p>PostgreSQL requests WAL only after it has replayed what it has. After a restart or a change of
 * primary, a delayed standby therefore receives nothing until its delay has passed. The primary
 * retains that WAL in the standby's replication slot.
 */
public final class DelayedReplay implements PeriodicChecks.Check {
  private static final Logger LOG = LoggerFactory.getLogger(DelayedReplay.class);

  /**
   * Tests whether the startup process still has local WAL, which it is either replaying or holding
   * back for the delay.
   */
  private static final String APPLIES =
      "SELECT NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'"
          + " AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream'))";

  private final ServerContext server;

  /** Empty until a leader has sent a delay. Until then, the file on disk applies. */
  private volatile Optional<Duration> wanted = Optional.empty();

  private boolean needsReload;

  public DelayedReplay(ServerContext server) {
    this.server = server;
  }

  /**
   * Returns whether a delayed standby without a WAL receiver has WAL to replay before it requests
   * more.
   */
  public static boolean appliesFirst(ServerContext server, SqlSession session) throws JobFailed {
    return RegentSettings.isDelayed(server.layout()) && session.isTrue(APPLIES);
  }

  /**
   * Returns the setting's name, current value and wanted value, if only a restart can apply the
   * delay. That is the case for a server that an earlier release started, or that was already
   * running when Regent took it over, because such a server does not read this setting from
   * Regent's file.
   */
  public static List<List<String>> notInForce(ServerContext server, SqlSession session)
      throws JobFailed, IOException {
    Optional<String> ordered = server.files().read(server.layout().delay());
    return ordered.isEmpty()
        ? List.of()
        : session.rows(
            "SELECT name, current_setting(name), ? FROM pg_settings WHERE name = ?"
                + " AND (source = 'command line' OR current_setting('config_file') <> ?)",
            valueOf(ordered.get()),
            RegentSettings.APPLY_DELAY,
            server.layout().config());
  }

  private static String valueOf(String text) {
    return text.replaceAll("[^']*'([^']*)'\\s*", "$1");
  }

  /** Sets the delay in the background. Never blocks. */
  public void order(Duration delay) {
    if (!wanted.equals(Optional.of(delay))) {
      wanted = Optional.of(delay);
      server.writers().start("delay", this::bringIn);
    }
  }

  /** Applies the delay. If the server does not answer now, {@link #run} applies it later. */
  private void bringIn() {
    try {
      if (!write()) {
        return;
      }
      try (SqlSession session = server.sessions().fresh()) {
        run(session);
      }
    } catch (JobFailed notNow) {
      LOG.info("the apply delay is not set yet: {}", notNow.getMessage());
    } catch (IOException failed) {
      LOG.warn("Could not write the apply delay", failed);
    }
  }

  @Override
  public synchronized void run(SqlSession session) throws JobFailed, IOException {
    if (write()) {
      session.run("SELECT pg_reload_conf()");
      needsReload = false;
    }
  }

  /** Writes or deletes the delay file, and returns whether the server must reload. */
  private synchronized boolean write() throws IOException {
    Optional<Duration> delay = wanted;
    if (delay.filter(Duration::isPositive).isPresent()) {
      String text = "%s = '%dms'\n".formatted(RegentSettings.APPLY_DELAY, delay.get().toMillis());
      needsReload |= server.files().writeIfDifferent(server.layout().delay(), text);
    } else if (delay.isPresent() && RegentSettings.isDelayed(server.layout())) {
      server.files().delete(server.layout().delay());
      needsReload = true;
    }
    if ((needsReload || RegentSettings.isDelayed(server.layout()))
        && server.files().exists(server.layout().owner())) {
      needsReload |= server.config().writeSettings(Versions.of(server.layout()));
    }
    return needsReload;
  }
}
