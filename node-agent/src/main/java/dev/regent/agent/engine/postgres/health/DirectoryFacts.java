package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.recovery.RecoveryTarget;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.DataDirectory;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.linux.files.FileWatch;
import dev.regent.protocol.Revision;
import dev.regent.protocol.SystemId;
import dev.regent.protocol.report.PostgresStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a health check needs from the server's files. The values are cached, so that a healthy
 * server's files are read only when they may have changed.
 */
final class DirectoryFacts {
  private static final Logger LOG = LoggerFactory.getLogger(DirectoryFacts.class);

  private final ServerContext server;
  private final DataDirectory directory;
  private final FileWatch watch;
  private boolean mayHaveChanged;
  private boolean hasRecoverySignal;
  private Optional<SystemId> systemId = Optional.empty();
  private Markers markers = new Markers(Optional.empty(), false, false);

  /**
   * The state that Regent records in files.
   *
   * @param cut the revision at which this standby stopped its WAL receiver for a failover, if it
   *     has (S2)
   * @param isIntact false while a rewind or a replacement of the data directory is unfinished
   * @param isOpen whether pg_hba.conf admits clients
   */
  record Markers(Optional<Revision> cut, boolean isIntact, boolean isOpen) {}

  DirectoryFacts(ServerContext server) {
    this.server = server;
    this.directory = DataDirectory.of(server);
    this.watch = new FileWatch(server.files(), InstantSource.system());
  }

  /**
   * Returns whether the data directory is absent. A health check calls this first, because it also
   * refreshes the {@link #systemId} and the warning about a recovery target.
   */
  boolean isAbsent() throws IOException {
    Layout layout = server.layout();
    Path data = layout.data();
    mayHaveChanged =
        watch.mayHaveChanged(
                data,
                data.resolve("global/pg_control"),
                layout.cutMarker(),
                layout.notIntactMarker(),
                layout.hba())
            || systemId.isEmpty();
    if (mayHaveChanged || hasRecoverySignal) {
      hasRecoverySignal = new RecoveryTarget(server).report();
    }
    if (mayHaveChanged) {
      systemId = ControlFile.systemIdOf(server.files(), data);
    }
    return systemId.isEmpty() && directory.isAbsent();
  }

  Optional<SystemId> systemId() {
    return systemId;
  }

  /**
   * Returns the markers. The cached ones are reused only if neither the files nor the server have
   * changed, and the server is in ordinary service: it answers, is intact, admits clients, and is
   * not a standby with a stopped WAL receiver.
   */
  Markers markers(boolean isServerUnchanged, PostgresStatus status) {
    boolean isOrdinary =
        status.answers()
            && markers.isIntact()
            && markers.isOpen()
            && (markers.cut().isEmpty() || status == PostgresStatus.PRIMARY);
    if (mayHaveChanged || !isServerUnchanged || !isOrdinary) {
      markers = new Markers(cut(), directory.isIntact(), server.config().admitsClients());
    }
    return markers;
  }

  private Optional<Revision> cut() {
    try {
      return directory.cut();
    } catch (IOException unreadable) {
      LOG.warn(
          "Could not read the marker of the stopped WAL receiver: {}", unreadable.getMessage());
      watch.forget();
      return Optional.empty();
    }
  }
}
