package dev.regent.agent.opengauss;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.process.Tool;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Has {@code gs_om} note who is the primary, for its own {@code start} and {@code status}. That
 * needs every machine by ssh (doRefreshConf), so it waits until all stream, and only ever warns.
 */
final class RecordedRoles {
  /** It lies apart from the server's programs, and a light installation has none. */
  private static final String REFRESH =
      "PATH=$PATH:$0; command -v gs_om >/dev/null || exit 0; exec gs_om -t refreshconf";

  private final GaussServer server;
  private final Warnings warnings;
  private final AtomicBoolean due = new AtomicBoolean();

  RecordedRoles(GaussServer server, Warnings warnings) {
    this.server = server;
    this.warnings = warnings;
  }

  void promoted() {
    due.set(true);
  }

  /** Returns at once. */
  void saw(PostgresView view) {
    if (view.status() == PostgresStatus.STANDBY) {
      warnings.set(WarningCode.REFRESHCONF, Optional.empty());
    }
    if (view.walSenders().size() == server.settings().peers().size() && due.getAndSet(false)) {
      Thread.ofVirtual().start(() -> warnings.set(WarningCode.REFRESHCONF, refresh()));
    }
  }

  private Optional<String> refresh() {
    try {
      server
          .helpers()
          .runBeside(
              Tool.GS_OM,
              List.of("bash", "-lc", REFRESH, server.settings().binDirectory().toString()),
              "",
              Duration.ofMinutes(2));
      return Optional.empty();
    } catch (JobFailed | IOException failed) {
      return Optional.of("run gs_om -t refreshconf by hand: " + failed.getMessage());
    }
  }
}
