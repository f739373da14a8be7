package dev.regent.agent.postgres.commits;

import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.Layout;
import dev.regent.agent.postgres.process.Tool;
import dev.regent.agent.postgres.server.PeriodicChecks;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.postgres.sql.SqlSession;
import dev.regent.agent.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.SyncRule;
import dev.regent.protocol.TimelineId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the operator of a failover that may have cost a subscription some rows. A publisher never
 * resends the rows that the old primary had confirmed, even if the new primary lacks them.
 *
 * <p>No rows are missing after a restart in place, or if this node received the old primary's
 * shutdown checkpoint. The check runs after the promotion, so clients do not wait for it.
 */
public final class SubscriptionGaps implements PeriodicChecks.Check {
  private static final Logger LOG = LoggerFactory.getLogger(SubscriptionGaps.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** A checkpoint record and a page header fit into this many bytes. */
  private static final long LAST_RECORD_BYTES = 160;

  private final ServerContext server;
  private volatile boolean followed;
  private volatile boolean asynchronous;

  public SubscriptionGaps(ServerContext server) {
    this.server = server;
  }

  /** Notes that this server is a standby of another node. */
  public void following() {
    followed = true;
  }

  /**
   * Notes the first rule of a promotion. Without a standby in it, all subscriptions are at risk.
   */
  public void promotingUnder(SyncRule initial) {
    asynchronous = initial.required() == 0;
  }

  @Override
  public void run(SqlSession session) throws JobFailed, IOException {
    // This file carries the flag across a restart of the daemon.
    Path marker = Layout.beside(server.layout().data(), "subscribed_standby");
    boolean marked = server.files().exists(marker);
    if (!followed && !marked) {
      return;
    }
    boolean promoted = !session.isTrue("SELECT pg_is_in_recovery()");
    List<Subscription> subscriptions = Subscription.all(session);
    if (promoted) {
      judge(session, subscriptions);
      followed = false;
      server.files().delete(marker);
    } else if (!marked && !subscriptions.isEmpty()) {
      server.files().write(marker, "");
    }
  }

  private void judge(SqlSession session, List<Subscription> subscriptions)
      throws JobFailed, IOException {
    List<String> exposed =
        subscriptions.stream()
            .filter(one -> asynchronous || AsynchronousCommits.isWeak(one.synchronousCommit()))
            .map(one -> "%s (database %s)".formatted(one.name(), one.database()))
            .toList();
    if (exposed.isEmpty()) {
      return;
    }
    String segment = session.value("SELECT pg_walfile_name(pg_current_wal_lsn())");
    TimelineId timeline = new TimelineId(HexFormat.fromHexDigits(segment, 0, 8));
    if (!beginsAfterShutdown(timeline, FlushPosition.segmentBytes(session))) {
      PossibleLoss.SUBSCRIBED_ROWS.add(
          server,
          ("The failover to timeline %s may have lost rows of these subscriptions: %s. Compare"
                  + " their tables with the publisher's, or copy them again.")
              .formatted(timeline, String.join(", ", exposed)));
    }
  }

  /** A timeline's first segment starts with a copy of its parent's last records. */
  private boolean beginsAfterShutdown(TimelineId timeline, long segmentBytes) throws IOException {
    Lsn begin = new FlushPosition(server.layout()).history(timeline).begin().orElse(Lsn.ZERO);
    long back = Math.min(LAST_RECORD_BYTES, begin.value() % segmentBytes);
    List<String> command =
        List.of(
            server.settings().program("pg_waldump"),
            "--path=" + server.layout().wal(),
            "--timeline=" + timeline,
            "--start=" + new Lsn(begin.value() - back),
            "--end=" + begin);
    try {
      return server
          .helpers()
          .runBeside(Tool.other("last-record"), command, "", LIMIT)
          .contains("desc: CHECKPOINT_SHUTDOWN");
    } catch (JobFailed unknown) {
      LOG.info("Found no shutdown checkpoint before {}: {}", begin, unknown.getMessage());
      return false;
    }
  }
}
