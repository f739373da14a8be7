package dev.regent.agent.postgres.recovery;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Versions;
import dev.regent.agent.postgres.server.PeriodicChecks;
import dev.regent.agent.postgres.server.RegentSettings;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has this server apply WAL as late as it was ordered to. The order is a file of settings beside
 * the data directory: it holds for every start, also before a daemon has heard its leader, or a
 * reboot would apply at once what is to wait.
 *
 * <p>PostgreSQL asks for WAL only when it has applied what it has. So a delayed standby receives
 * nothing from a restart, or a change of the primary, until its delay is over; the primary keeps
 * that WAL by its slot.
 */
public final class DelayedReplay implements PeriodicChecks.Check {
  private static final Logger LOG = LoggerFactory.getLogger(DelayedReplay.class);

  /** Recovery works, or waits for its delay: there is WAL here that it has not applied. */
  private static final String APPLIES =
      "SELECT NOT EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'startup'"
          + " AND wait_event IN ('RecoveryRetrieveRetryInterval', 'RecoveryWalStream'))";

  private final ServerContext server;

  /** Empty until a leader has said something: then what is on disk holds. */
  private volatile Optional<Duration> wanted = Optional.empty();

  private boolean needsReload;

  public DelayedReplay(ServerContext server) {
    this.server = server;
  }

  /** Whether a standby without a receiver has WAL to apply before it asks for more. */
  public static boolean appliesFirst(ServerContext server, SqlSession session) throws JobFailed {
    return RegentSettings.isDelayed(server.layout()) && session.isTrue(APPLIES);
  }

  /**
   * The setting, what the server has, and what was ordered, where only a restart brings that in: a
   * server that an earlier release started, or that was taken over, heeds no file of Regent for it.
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

  /** Returns at once. */
  public void order(Duration delay) {
    if (!wanted.equals(Optional.of(delay))) {
      wanted = Optional.of(delay);
      Thread.ofVirtual().name("delay").start(this::bringIn);
    }
  }

  /** Where the server does not answer now, {@link #run} does it later. */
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

  /** Whether the server is to read it. */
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
