package dev.regent.agent.engine.postgres.commits;

import dev.regent.agent.engine.postgres.layout.Layout;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.sql.Quote;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Tells the operator that a failover may have lost data. Each notice is a file beside the data
 * directory, so it outlasts restarts and stays in the status until the operator deletes the file.
 */
public enum PossibleLoss {
  SUBSCRIBED_ROWS(WarningCode.SUBSCRIPTION_GAP, "subscription_gap"),
  WITNESSED_COMMITS(WarningCode.WITNESSED_COMMITS_LOST, "lost_witnessed_commits");

  private static final int MOST_BYTES = 64 * 1024;

  private final WarningCode code;
  private final String suffix;

  PossibleLoss(WarningCode code, String suffix) {
    this.code = code;
    this.suffix = suffix;
  }

  /** Sets or clears the server's warnings according to the notice files. */
  public static void report(ServerContext server) throws IOException {
    for (PossibleLoss kind : values()) {
      String remedy = " To clear this warning, delete " + kind.file(server);
      server
          .warnings()
          .set(
              kind.code,
              kind.notices(server)
                  .map(text -> Quote.forMessage(text.strip().replace('\n', ' ')) + remedy));
    }
  }

  /** Adds a notice to those that the operator has not cleared yet. */
  void add(ServerContext server, String notice) throws IOException {
    String before = notices(server).orElse("");
    if (!before.contains(notice)) {
      server.files().write(file(server), before + notice + "\n");
    }
    report(server);
  }

  private Optional<String> notices(ServerContext server) throws IOException {
    return server.files().exists(file(server))
        ? Optional.of(server.files().readTail(file(server), MOST_BYTES))
        : Optional.empty();
  }

  private Path file(ServerContext server) {
    return Layout.beside(server.layout().data(), suffix);
  }
}
