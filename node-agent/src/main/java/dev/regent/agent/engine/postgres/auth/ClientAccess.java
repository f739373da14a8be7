package dev.regent.agent.engine.postgres.auth;

import dev.regent.agent.engine.postgres.hba.HbaFile;
import dev.regent.agent.engine.postgres.hba.HbaRules;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.slots.SlotTakeover;
import dev.regent.protocol.report.ProblemCode;
import java.io.IOException;
import java.util.Optional;

/** Opens the server to clients, under the operator's {@code pg_hba.conf} rules. */
public record ClientAccess(ServerContext server) {
  /**
   * Opens the server with the last rules that it accepted ({@link HbaReloader}), or with the
   * operator's current rules if the former have an error. The rules are validated first, because
   * one bad line makes the server reject the whole file, which would keep all clients out.
   */
  public void open() throws JobFailed, IOException {
    if (server.isStarting()) {
      // HbaReloader validates the rules once the standby accepts connections.
      server.config().writeHba(true);
      server.reloadSeen();
      return;
    }
    SlotTakeover.catchUp(server, server.sql());
    server.config().whileOpening(this::openWithBestRules);
  }

  private void openWithBestRules() throws JobFailed, IOException {
    HbaFile access = server.config().access();
    Optional<String> wrong = openWith(access.toOpenWith());
    if (wrong.isEmpty()) {
      return;
    }
    server.config().writeHba(false);
    if (openWith(access.written()).isPresent()) {
      server.config().writeHba(false);
      throw JobFailed.retry(
          ProblemCode.BAD_HBA,
          "no client is admitted: %s; correct the file, no reload is needed"
              .formatted(wrong.get()));
    }
  }

  /** Returns the error in the rules, or puts them in force if they have none. */
  private Optional<String> openWith(HbaRules rules) throws JobFailed, IOException {
    server.config().openHba(rules);
    if (!server.config().needsReload()) {
      return Optional.empty();
    }
    Optional<String> error =
        HbaReloader.error(server.sql(), rules, server.config().access().text());
    if (error.isEmpty()) {
      server.reloadSeen(server.config()::markOpen);
    }
    return error;
  }
}
