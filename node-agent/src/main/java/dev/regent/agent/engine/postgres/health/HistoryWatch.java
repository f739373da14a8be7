package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ManualPromotion;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.wal.WalHistory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the origin of a server's WAL for its reports (A1). The files of a server in ordinary
 * service are read again only when its state or its timeline has changed.
 */
public final class HistoryWatch {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryWatch.class);

  private final Layout layout;
  private PostgresStatus status = PostgresStatus.ABSENT;
  private TimelineId timeline = TimelineId.NONE;
  private Optional<WalHistory> known = Optional.empty();

  public HistoryWatch(Layout layout) {
    this.layout = layout;
  }

  /** Returns the history of a server whose position is known. */
  public synchronized Optional<WalHistory> of(PostgresView view) {
    boolean isSame = view.status() == status && view.flushed().timeline().equals(timeline);
    status = view.status();
    timeline = view.flushed().timeline();
    if (!isSame || known.filter(WalHistory::promotedByHand).isPresent()) {
      known = timeline.equals(TimelineId.NONE) ? Optional.empty() : Optional.of(read());
    }
    return known;
  }

  /** A node whose files cannot be read shows no acknowledged WAL until they can. */
  private WalHistory read() {
    try {
      return new WalHistory(
          new FlushPosition(layout).history(timeline).lineage(),
          new ManualPromotion(layout).from());
    } catch (IOException | IllegalArgumentException unreadable) {
      LOG.warn("Could not read the history of timeline {}: {}", timeline, unreadable.getMessage());
      return new WalHistory(List.of(), Optional.of(TimelineId.NONE));
    }
  }
}
