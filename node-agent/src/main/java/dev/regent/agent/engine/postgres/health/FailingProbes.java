package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.report.WarningCode;
import java.time.Duration;
import java.util.Optional;

/** Warns while the probes of a running server keep failing with errors (R9). */
final class FailingProbes {
  private static final Duration TOLERATED = Duration.ofSeconds(3);

  private final ServerContext server;
  private Optional<Long> since = Optional.empty();

  FailingProbes(ServerContext server) {
    this.server = server;
  }

  boolean isFailing() {
    return since.isPresent();
  }

  void failed(Exception failure) {
    long first = since.orElseGet(server.waits()::now);
    since = Optional.of(first);
    if (server.waits().passed(first, TOLERATED)) {
      String text =
          "PostgreSQL is running, but Regent's health check fails: %s. The status shows the last"
                  .formatted(Quote.forMessage(SqlSession.briefly(failure)))
              + " known state, and Regent cannot manage this server until the cause is fixed.";
      server.warnings().set(WarningCode.NOT_MONITORED, Optional.of(text));
    }
  }

  void end() {
    if (since.isPresent()) {
      since = Optional.empty();
      server.warnings().set(WarningCode.NOT_MONITORED, Optional.empty());
    }
  }
}
