package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.WarmStandby;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes a standby that accepts no connections (A4), and warns of that state if it lasts. */
final class WarmStandbyProbe {
  private static final Logger LOG = LoggerFactory.getLogger(WarmStandbyProbe.class);

  /** A standby passes through this state after most starts under a load with savepoints. */
  private static final Duration TOLERATED = Duration.ofSeconds(20);

  private static final String WARNING =
      "This standby accepts no connections, because a transaction with more than 64 subtransactions"
          + " was open on the primary when the standby started. It receives WAL and can be"
          + " promoted. It admits readers again once that transaction has ended.";

  private final ServerContext server;
  private boolean isFound;
  private volatile Optional<Long> since = Optional.empty();

  WarmStandbyProbe(ServerContext server) {
    this.server = server;
  }

  /** A failure to tell leaves the server starting, because it does not show that it hangs (R9). */
  Optional<WarmStandby.State> state() {
    try {
      return server.warmStandby();
    } catch (JobFailed | IOException failed) {
      LOG.warn("Could not examine the starting server: {}", Failure.describe(failed));
      return Optional.empty();
    }
  }

  /** Returns the server's view in this state. */
  PostgresView view(WarmStandby.State state) throws IOException {
    isFound = true;
    NodeId source = StatusQuery.STRANGER;
    for (PostgresSettings.Peer peer : server.peers().now()) {
      if (server.config().isUpstream(peer.endpoint())) {
        source = peer.node();
      }
    }
    var receiver =
        new PostgresView.Receiver(
            source, state.receiving().orElse(TimelineId.NONE), state.receiving().isPresent());
    return new PostgresView(
        PostgresStatus.STANDBY,
        ControlFile.systemIdOf(server.files(), server.layout().data()),
        state.end(),
        state.replayed(),
        state.isExhausted() && state.isScanned(),
        List.of(),
        Optional.of(receiver).filter(_ -> state.receiver().isPresent()));
  }

  /** Returns whether the last complete probe found such a standby. */
  boolean isWarm() {
    return since.isPresent();
  }

  /** Updates the warning. Called after each probe. */
  void endProbe() {
    if (isFound || isWarm()) {
      since = since.or(() -> Optional.of(server.waits().now())).filter(_ -> isFound);
      boolean lasts = since.filter(begun -> server.waits().passed(begun, TOLERATED)).isPresent();
      server.warnings().set(WarningCode.NO_HOT_STANDBY, Optional.of(WARNING).filter(_ -> lasts));
    }
    isFound = false;
  }
}
