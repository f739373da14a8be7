package dev.regent.agent.service.backup;

import dev.regent.agent.engine.postgres.backup.BackupFailed;
import dev.regent.agent.engine.postgres.backup.PgBackRest;
import dev.regent.agent.engine.postgres.backup.Repository;
import dev.regent.agent.engine.postgres.backup.RepositoryStore;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.layout.PostgresSettings;
import dev.regent.agent.engine.postgres.layout.Versions;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.linux.process.Failure;
import dev.regent.protocol.backup.BackupPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures this node to use the backup repository that the ledger names.
 *
 * <p>The ledger holds only the repository's ID and its displayed location. The full settings and
 * the secrets come from an administrator, or else from another data node, over PostgreSQL's port. A
 * witness can therefore neither read the secrets nor send WAL to a place of its choice.
 */
final class RepositoryKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryKeeper.class);
  private static final Duration RETRY = Duration.ofSeconds(5);

  /** Reads a file from another node's run directory, which is the directory of its pg_hba.conf. */
  private static final String READ =
      "SELECT pg_read_file(regexp_replace(current_setting('hba_file'), '[^/]*$', ?), 0, ?, true)";

  private final ServerContext server;
  private final RepositoryStore store;
  private volatile Optional<PgBackRest> tool = Optional.empty();
  private boolean needsReload = true;
  private Optional<String> trouble = Optional.empty();
  private long failedAt;

  RepositoryKeeper(ServerContext server, RepositoryStore store) {
    this.server = server;
    this.store = store;
  }

  /**
   * Writes the configuration of the last used repository again. A reboot empties the run directory,
   * and PostgreSQL must find its archive when it starts.
   */
  void resume() {
    try {
      Optional<Repository> current = store.current();
      if (current.isPresent()) {
        tool = Optional.of(PgBackRest.inForce(server.settings(), current.get()));
      }
    } catch (BackupFailed failed) {
      LOG.warn("The backup repository is not configured yet: {}", failed.reason());
    }
  }

  Optional<PgBackRest> tool() {
    return tool;
  }

  /** Returns why this node cannot use the ledger's repository, or empty if it can. */
  Optional<String> trouble() {
    return trouble;
  }

  /**
   * Switches to the plan's repository if necessary, and returns pgBackRest for it. The result is
   * empty while that fails.
   */
  Optional<PgBackRest> follow(BackupPlan plan) {
    if (trouble.isPresent() && !server.waits().passed(failedAt, RETRY)) {
      return Optional.empty();
    }
    try {
      if (tool.filter(one -> one.repository().id().equals(plan.id())).isEmpty()) {
        Repository repository = find(plan);
        store.makeCurrent(repository);
        tool = Optional.of(PgBackRest.inForce(server.settings(), repository));
        needsReload = true;
        LOG.info("WAL and backups go to {}", repository);
      }
      reloadIfNeeded();
      trouble = Optional.empty();
      return tool;
    } catch (BackupFailed | IOException failed) {
      trouble = Optional.of("cannot use the backup repository: " + Failure.describe(failed));
      failedAt = server.waits().now();
      return Optional.empty();
    }
  }

  private void reloadIfNeeded() throws IOException {
    if (needsReload && server.files().exists(server.layout().owner())) {
      server.config().writeSettings(Versions.of(server.layout()));
      server.reloadUnanswered();
      needsReload = false;
    }
  }

  private Repository find(BackupPlan plan) throws BackupFailed {
    Predicate<Repository> isWanted =
        one -> one.id().equals(plan.id()) && one.place().equals(plan.place());
    Optional<Repository> own = store.staged().filter(isWanted);
    own = own.isPresent() ? own : store.current().filter(isWanted);
    return own.or(() ->
            server.peers().now().stream()
                .flatMap(peer -> read(peer).stream())
                .filter(isWanted)
                .findFirst())
        .orElseThrow(() ->
            new BackupFailed(
                "no data node that answers has its keys; start the other data nodes, or run"
                    + " regent backup setup --repository again"));
  }

  private Optional<Repository> read(PostgresSettings.Peer peer) {
    String name = String.valueOf(server.layout().repository().getFileName());
    try (SqlSession session = server.sessions().on(peer.endpoint())) {
      return Optional.of(
          Repository.fromStored(session.value(READ, name, 4 * Repository.MAX_OPTIONS_CHARACTERS)));
    } catch (JobFailed | BackupFailed unavailable) {
      LOG.debug("{} has no backup repository to give: {}", peer.node(), unavailable.getMessage());
      return Optional.empty();
    }
  }
}
