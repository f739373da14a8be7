package dev.regent.agent.engine.opengauss;

import dev.regent.agent.engine.Observation;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.process.ProcessExitWatch;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.linux.process.ProcessUsage;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.Revision;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes the server over a dedicated session. An unhealthy server never causes an exception. */
final class GaussObserver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GaussObserver.class);

  private final GaussServer server;
  private final GaussConfig config;
  private final Warnings warnings;
  private final Gsql sql;
  private final ProcessExitWatch deathWatch;
  private final GaussChecks checks;

  /** The postmaster that answered the last successful probe. */
  private Optional<DataProcesses.Identity> life = Optional.empty();

  private boolean consistent;

  GaussObserver(GaussConfig config, Warnings warnings, Runnable died) {
    this.server = config.server();
    this.config = config;
    this.warnings = warnings;
    this.sql = new Gsql(server, Duration.ofSeconds(1));
    this.checks = new GaussChecks(server.waits(), warnings);
    this.deathWatch = new ProcessExitWatch(died);
  }

  synchronized Observation observe() {
    try {
      return server.directory().isAbsent()
          ? seen(PostgresView.ABSENT, Optional.empty(), false)
          : answering();
    } catch (JobFailed | IOException silent) {
      return silent(String.valueOf(silent.getMessage()));
    }
  }

  private Observation answering() throws JobFailed, IOException {
    Optional<DataProcesses.Identity> asked = server.processes().postmaster();
    // Read the cut marker, the file which records that the WAL receiver was stopped for a failover,
    // before the WAL position. A position that is reported with the marker must date from after
    // that stop (S2).
    Optional<Revision> marked = server.directory().cut();
    GaussStatus look = GaussStatus.ask(sql);
    consistent =
        (consistent && life.equals(asked))
            || look.exhausted()
            || look.streams()
            || !look.inRecovery();
    life = asked;
    life.ifPresent(deathWatch::postmaster);
    TimelineId term = look.replayed().timeline();
    Lsn end = look.inRecovery() ? look.replayed().lsn() : GaussStatus.written(sql);
    PostgresView view =
        new PostgresView(
            look.inRecovery() ? PostgresStatus.STANDBY : PostgresStatus.PRIMARY,
            ControlFile.systemIdOf(server.files(), server.data()),
            new WalPosition(term, end),
            end,
            consistent,
            look.inRecovery() ? List.of() : GaussStatus.senders(sql, config.links()),
            look.streams()
                ? Optional.of(
                    new PostgresView.Receiver(config.links().source(look.channel()), term, true))
                : Optional.empty());
    checks.runIfDue(sql, look, end);
    boolean adopted = !look.rules().equals(server.layout().hba().toString());
    Observation seen =
        seen(
            view,
            marked.filter(_ -> look.prohibited() && look.exhausted()),
            adopted || config.isOpen());
    return look.inRecovery() && !look.exhausted() && !look.streams()
        ? seen.recovering(end.value())
        : seen;
  }

  private Observation silent(String why) {
    Optional<DataProcesses.Identity> now = server.processes().postmaster();
    if (now.isEmpty()) {
      return only(
          server.processes().left().isEmpty() ? PostgresStatus.STOPPED : PostgresStatus.DYING);
    }
    if (now.equals(life)) {
      LOG.warn("The health check of the server failed: {}", why);
      return only(PostgresStatus.UNRESPONSIVE);
    }
    return only(PostgresStatus.STARTING).recovering(ProcessUsage.of(now.get().pid()));
  }

  private Observation only(PostgresStatus status) {
    return seen(
        new PostgresView(
            status,
            ControlFile.systemIdOf(server.files(), server.data()),
            WalPosition.NONE,
            Lsn.ZERO,
            false,
            List.of(),
            Optional.empty()),
        Optional.empty(),
        false);
  }

  private Observation seen(PostgresView view, Optional<Revision> cut, boolean open) {
    return new Observation(
        view,
        cut,
        server.directory().isIntact(),
        open,
        false,
        warnings.now(),
        Optional.empty(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  @Override
  public void close() {
    sql.close();
  }
}
