package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.Tool;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs {@code gs_om -t refreshconf} after a promotion, so that openGauss's management tool {@code
 * gs_om} knows which node is the primary in its {@code start} and {@code status} commands. The
 * refresh logs in to every machine by SSH (doRefreshConf in that tool's source), so it is put off
 * until all standbys are connected, which shows that their machines are up. A failure is only a
 * warning.
 */
final class RecordedRoles {
  /**
   * A script that runs {@code gs_om} if it exists. The tool is installed separately from the
   * server's binaries, and a light installation lacks it.
   */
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

  /** Starts a pending refresh in the background once all standbys are connected. */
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
