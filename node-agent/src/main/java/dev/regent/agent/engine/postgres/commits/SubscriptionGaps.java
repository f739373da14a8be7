package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.agent.engine.postgres.server.PeriodicChecks;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.TimelineStart;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.agent.engine.postgres.wal.TimelineHistory;
import dev.regent.protocol.SyncRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator of a failover that may have lost rows that a subscription had received. A
 * publisher never resends the rows that the old primary had confirmed to it. With synchronous
 * replication, the commit library confirms only the rows that a standby has (S9).
 *
 * <p>No rows are missing if the primary was only restarted, or if this node received the old
 * primary's shutdown checkpoint. The check runs after the promotion, so clients do not wait for it.
 */
public final class SubscriptionGaps implements PeriodicChecks.Check {
  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionGaps.class);

  /** The content of the {@link #marker} file after a promotion without a synchronous standby. */
  private static final String ASYNCHRONOUS = "asynchronous";

  /** Leaves out the subscriptions of an online upgrade, which a failover ends (U7). */
  private static final String SUBSCRIPTIONS =
      "SELECT format('%I (database %I)', subname, datname)"
          + " FROM pg_subscription JOIN pg_database d ON d.oid = subdbid"
          + " WHERE subpublications <> '{regent_upgrade}' ORDER BY datname, subname LIMIT 10000";

  private final ServerContext server;
  private volatile boolean followed;
  private volatile boolean promotedAlone;

  public SubscriptionGaps(ServerContext server) {
    this.server = server;
  }

  /** Notes that this server is a standby of another node. */
  public void following() {
    followed = true;
  }

  /**
   * Records whether commits need a synchronous standby under {@code initial}, the setting with
   * which a promotion begins. If they need none, replication is taken to have been asynchronous, so
   * every subscription may have lost rows.
   */
  public void promotingUnder(SyncRule initial) {
    promotedAlone = initial.required() == 0;
    try {
      if (promotedAlone && server.files().exists(marker())) {
        server.files().replaceIfDifferent(marker(), ASYNCHRONOUS);
      }
    } catch (IOException failed) {
      LOG.warn("Cannot write {}, but the promotion continues: {}", marker(), failed.getMessage());
    }
  }

  /**
   * Returns the file that marks a standby with subscriptions, so that the check still runs if the
   * daemon restarts.
   */
  private Path marker() {
    return Layout.beside(server.layout().data(), "subscribed_standby");
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    Path marker = marker();
    boolean marked = server.files().exists(marker);
    if (!followed && !marked) {
      return;
    }
    List<String> state = session.row("SELECT pg_is_in_recovery(), EXISTS (TABLE pg_subscription)");
    if (state.get(0).equals("f")) {
      judge(session);
      followed = false;
      server.files().delete(marker);
    } else if (!marked && state.get(1).equals("t")) {
      server.files().write(marker, "");
    }
  }

  private void judge(SqlSession session) throws JobFailed, IOException {
    boolean asynchronous =
        promotedAlone || server.files().read(marker()).equals(Optional.of(ASYNCHRONOUS));
    List<String> exposed =
        asynchronous
            ? session.rows(SUBSCRIPTIONS).stream().map(List::getFirst).toList()
            : List.of();
    if (exposed.isEmpty()) {
      return;
    }
    TimelineHistory history = TimelineHistory.ofPrimary(session);
    TimelineStart start = new TimelineStart(server, Tool.other("last-record"));
    if (!start.followsShutdown(history, FlushPosition.segmentBytes(session))) {
      PossibleLoss.SUBSCRIBED_ROWS.add(
          server,
          ("The failover to timeline %s may have lost rows of these subscriptions: %s. Compare"
                  + " their tables with the publisher's, or copy them again.")
              .formatted(history.timeline(), String.join(", ", exposed)));
    }
  }
}
