package dev.regent.agent.engine.postgres.health;

import dev.regent.agent.engine.FailedCheck;
import dev.regent.agent.engine.Observation;
import dev.regent.agent.engine.postgres.archive.ArchiveMonitor;
import dev.regent.agent.engine.postgres.job.JobFailed;
import dev.regent.agent.engine.postgres.process.DataProcesses;
import dev.regent.agent.engine.postgres.process.ProcessExitWatch;
import dev.regent.agent.engine.postgres.recovery.DelayedReplay;
import dev.regent.agent.engine.postgres.server.ControlFile;
import dev.regent.agent.engine.postgres.server.LoginRepair;
import dev.regent.agent.engine.postgres.server.ServerContext;
import dev.regent.agent.engine.postgres.server.WarmStandby;
import dev.regent.agent.engine.postgres.slots.Slots;
import dev.regent.agent.engine.postgres.sql.SqlSession;
import dev.regent.agent.engine.postgres.wal.FlushPosition;
import dev.regent.protocol.Lsn;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.TimelineId;
import dev.regent.protocol.WalPosition;
import dev.regent.protocol.report.PostgresStatus;
import dev.regent.protocol.report.PostgresView;
import dev.regent.protocol.report.ServerInfo;
import dev.regent.protocol.report.Step;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the server with one SQL statement on a persistent session, and with IDENTIFY_SYSTEM when
 * the timeline may have changed. It never throws because of an unhealthy server. A server that does
 * not answer delays a probe by {@link SqlSession#ANSWER} for each statement, plus one connection
 * attempt.
 */
public final class Observer {
  private static final Logger LOG = LoggerFactory.getLogger(Observer.class);

  /**
   * A query that fails within this time on an existing session is assumed to have lost that
   * session, and is retried on a new one. A query that fails later is not retried.
   */
  private static final Duration QUICK = Duration.ofMillis(300);

  /** The SQLSTATEs of lock_timeout and statement_timeout. */
  private static final Set<String> STATEMENT_TIMEOUTS = Set.of("55P03", "57014");

  private final ServerContext server;
  private final DirectoryFacts directory;
  private final Slots slots;
  private final ArchiveMonitor archiving;
  private final CommitWatch commits;
  private final StatusQuery query;
  private final ServerInfoQuery info;
  private final ProcessExitWatch deathWatch;
  private final ConnectionProbe newSessions;
  private final LoginRepair logins;
  private final RecoveryMeter recoveries;
  private final FailingProbes failures;
  private final WarmStandbyProbe warm;
  private final Runnable changed;

  /** The postmaster that answered the last successful probe. */
  private Optional<DataProcesses.Identity> life = Optional.empty();

  private Optional<PostgresView> lastAnswer = Optional.empty();

  private TimelineId timeline = TimelineId.NONE;
  private boolean sessionIsNew = true;
  private boolean exhausted;
  private boolean wasInRecovery;
  private boolean awaitsDisk;
  private boolean appliesFirst;
  private boolean connecting;
  private boolean isUrgent;

  private PostgresView last = PostgresView.ABSENT;

  public Observer(ServerContext server, LoginRepair logins, Runnable changed) {
    this.server = server;
    this.directory = new DirectoryFacts(server);
    this.slots = new Slots(server);
    this.archiving = new ArchiveMonitor(server);
    this.commits = new CommitWatch(server);
    this.query = new StatusQuery(server.peers());
    this.info = new ServerInfoQuery(server.waits());
    this.deathWatch = new ProcessExitWatch(changed);
    this.newSessions = new ConnectionProbe(server);
    this.recoveries = new RecoveryMeter(server);
    this.failures = new FailingProbes(server);
    this.warm = new WarmStandbyProbe(server);
    this.logins = logins;
    this.changed = changed;
  }

  public Optional<ServerInfo> serverInfo() {
    return info.latest();
  }

  public Optional<Duration> commitWait() {
    return commits.longest();
  }

  /** Returns whether the last probe found a standby that accepts no connections (A4). */
  public boolean isWarmStandby() {
    return warm.isWarm();
  }

  public void close() {
    archiving.close();
    slots.close();
  }

  /**
   * Probes the server. A probe is {@code urgent} while clients wait for a role change. It then
   * skips the replication slots, the archiver and the waiting commits.
   */
  public synchronized Observation observe(boolean urgent) {
    isUrgent = urgent;
    awaitsDisk = false;
    appliesFirst = false;
    connecting = false;
    PostgresView view = view();
    warm.endProbe();
    boolean different = !shape(view).equals(shape(last));
    last = view;
    if (different && view.status() == PostgresStatus.DYING) {
      // Request another probe at once, because the remaining processes usually exit by themselves
      // within milliseconds.
      changed.run();
    }
    reviewChecks(view.status());
    DirectoryFacts.Markers markers = directory.markers(!different, view.status());
    Optional<Step> replaying = recoveries.step(view);
    return new Observation(
        view,
        // Do not report the standby's promise to receive no more WAL (the cut) while a WAL receiver
        // is about to connect, because that receiver could still fetch more WAL (S2).
        markers.cut().filter(_ -> !connecting),
        markers.isIntact(),
        view.status().answers() && !warm.isWarm() && markers.isOpen(),
        awaitsDisk,
        server.warnings().now(),
        recovery(view),
        appliesFirst,
        server.copying().now(),
        Optional.empty(),
        server.copying().step().or(() -> replaying),
        archiving.archivedTimeline(),
        Optional.empty());
  }

  private void reviewChecks(PostgresStatus status) {
    if (status != PostgresStatus.PRIMARY && status != PostgresStatus.UNRESPONSIVE) {
      commits.forget();
    }
    server
        .checks()
        .review(
            Optional.of(status)
                .filter(_ -> status.answers() && !warm.isWarm() && !failures.isFailing()));
  }

  /**
   * Returns a measure of recovery's progress. The costly scan for the startup process runs only in
   * states in which that process may have work to do.
   */
  private Optional<Long> recovery(PostgresView view) {
    return switch (view.status()) {
      case STARTING, UNRESPONSIVE -> server.processes().recoveryWork();
      case STANDBY ->
          view.unreplayed() > 0
              ? server.processes().recoveryWork().map(work -> view.replayed().value() + work)
              : Optional.empty();
      case ABSENT, STOPPED, DYING, PRIMARY, STALLED -> Optional.empty();
    };
  }

  private PostgresView view() {
    try {
      if (directory.isAbsent()) {
        return PostgresView.ABSENT;
      }
      return hasExited() ? withoutPostmaster() : asked();
    } catch (IOException | JobFailed failed) {
      LOG.warn("The health check of the server failed: {}", failed.getMessage());
      return stateOnly(PostgresStatus.UNRESPONSIVE);
    }
  }

  /**
   * Returns whether the postmaster is known to have exited. This saves a connection attempt, which
   * costs more than all the rest of a probe, while a failover is waiting for the result.
   */
  private boolean hasExited() {
    return deathWatch.hasPostmasterExited() && server.processes().postmaster().isEmpty();
  }

  private PostgresView withoutSql(WarmStandby.State state) throws IOException {
    if (!server.processes().postmaster().equals(life)) {
      begin(true);
      drop();
    }
    failures.end();
    deathWatch.receiver(state.receiver());
    appliesFirst = !state.isExhausted();
    PostgresView view = warm.view(state);
    return newSessions.areRefused(life) ? view.with(PostgresStatus.UNRESPONSIVE) : view;
  }

  private PostgresView withoutPostmaster() {
    drop();
    failures.end();
    life = Optional.empty();
    return stateOnly(
        server.processes().left().isEmpty() ? PostgresStatus.STOPPED : PostgresStatus.DYING);
  }

  /**
   * Queries the server. The loss of an existing session proves nothing about the server, so the
   * query is then repeated on a new session.
   */
  private PostgresView asked() throws JobFailed, IOException {
    boolean held = server.sessions().isObserving();
    Optional<WarmStandby.State> state = held ? Optional.empty() : warm.state();
    if (state.isPresent()) {
      return withoutSql(state.get());
    }
    long start = server.waits().now();
    try {
      return answering(server.sessions().observing());
    } catch (JobFailed.Sql failure) {
      // Keep the session after a lock or statement timeout. A new session would wait for the same
      // lock during its login, which would look like an unresponsive server.
      if (!STATEMENT_TIMEOUTS.contains(failure.state())) {
        drop();
        if (held && !server.waits().passed(start, QUICK)) {
          return asked();
        }
      }
      if (!held && server.waits().passed(start, SqlSession.ANSWER)) {
        server.sessions().tryAnotherDatabase();
      }
      var _ = logins.isRefusal(failure);
      return failed(failure.state(), failure);
    }
  }

  private void drop() {
    server.sessions().dropObserving();
    info.forget();
    sessionIsNew = true;
  }

  /**
   * Queries the server and evaluates its answer. A failure in Regent's own code counts as an error,
   * and never makes the server appear unresponsive.
   */
  private PostgresView answering(SqlSession session) throws JobFailed {
    PostgresView view;
    try {
      view = viewOf(session, query.ask(session, exhausted));
    } catch (IOException | RuntimeException own) {
      LOG.debug("Cannot evaluate the server's answer", own);
      return failed(JobFailed.Sql.INTERNAL_ERROR, own);
    }
    lastAnswer = Optional.of(view);
    failures.end();
    return newSessions.areRefused(life) ? view.with(PostgresStatus.UNRESPONSIVE) : view;
  }

  private PostgresView viewOf(SqlSession session, StatusQuery.Look look)
      throws JobFailed, IOException {
    if (sessionIsNew || look.inRecovery() != wasInRecovery) {
      begin(look.inRecovery());
    }
    deathWatch.receiver(look.receiverPid());
    exhausted |= look.exhausted();
    awaitsDisk = look.awaitsDisk();
    connecting = look.connecting();
    appliesFirst =
        look.inRecovery()
            && look.receiver().isEmpty()
            && DelayedReplay.appliesFirst(server, session);
    WalPosition flushed = flushed(session, look);
    if (!isUrgent) {
      slots.maintainSometimes(session, look.inRecovery());
      archiving.lookSometimes(session, look.inRecovery());
      if (!look.inRecovery()) {
        commits.sampleIfDue(session, look);
      }
    }
    info.runIfDue(session);
    return new PostgresView(
        look.inRecovery() ? PostgresStatus.STANDBY : PostgresStatus.PRIMARY,
        directory.systemId(),
        flushed,
        look.inRecovery() ? look.replayed() : flushed.lsn(),
        exhausted || !look.inRecovery(),
        look.walSenders(),
        look.receiver());
  }

  private WalPosition flushed(SqlSession session, StatusQuery.Look look)
      throws JobFailed, IOException {
    boolean settled =
        !timeline.equals(TimelineId.NONE) && (!look.inRecovery() || look.isReceivingOn(timeline));
    FlushPosition positions = new FlushPosition(server.layout());
    if (settled) {
      boolean whole = !look.inRecovery() || look.replayed().isAtLeast(look.flushed());
      WalPosition end = new WalPosition(timeline, Lsn.max(look.flushed(), look.replayed()));
      return whole
          ? end
          : new WalPosition(timeline, positions.wholeEnd(FlushPosition.segmentBytes(session), end));
    }
    WalPosition position =
        positions.resolve(session, look.inRecovery() ? look.flushed() : Lsn.ZERO);
    timeline = position.timeline();
    return position;
  }

  /** Resets the state on the first answer in a new session, or the first after a promotion. */
  private void begin(boolean inRecovery) {
    sessionIsNew = false;
    Optional<DataProcesses.Identity> postmaster = server.processes().postmaster();
    if (!postmaster.equals(life)) {
      lastAnswer = Optional.empty();
    }
    life = postmaster;
    life.ifPresent(deathWatch::postmaster);
    newSessions.forget();
    timeline = TimelineId.NONE;
    wasInRecovery = inRecovery;
    exhausted = false;
  }

  /**
   * Returns the view after a failed check. An SQL error shows that the server is alive, so the view
   * from its last answer is normally reused. Only a server that does not answer is reported as
   * unresponsive (R9).
   */
  private PostgresView failed(String state, Exception failure) {
    Optional<DataProcesses.Identity> postmaster = server.processes().postmaster();
    if (postmaster.isEmpty()) {
      return withoutPostmaster();
    }
    if (!postmaster.equals(life)) {
      life = Optional.empty();
      lastAnswer = Optional.empty();
    }
    FailedCheck check =
        new FailedCheck(state, lastAnswer, ControlFile.isInProduction(server.layout()));
    PostgresView view = check.view(stateOnly(PostgresStatus.STARTING));
    if (!FailedCheck.isAnswer(state)) {
      return view;
    }
    // Set this flag so that the standby's promise to receive no more WAL (the cut) is not reported.
    // The reused view may hold a position from before the WAL receiver stopped, and a failover must
    // not judge a candidate by that position (S2).
    connecting = true;
    failures.failed(failure);
    return newSessions.areRefused(postmaster) ? stateOnly(PostgresStatus.UNRESPONSIVE) : view;
  }

  private PostgresView stateOnly(PostgresStatus status) {
    return new PostgresView(
        status,
        ControlFile.systemIdOf(server.files(), server.layout().data()),
        WalPosition.NONE,
        Lsn.ZERO,
        false,
        List.of(),
        Optional.empty());
  }

  /**
   * Returns the parts of a view that are compared between probes. If one has changed, Regent's
   * state files for the data directory ({@link DirectoryFacts.Markers}) are read again.
   */
  private static Shape shape(PostgresView view) {
    return new Shape(
        view.status(),
        view.flushed().timeline(),
        view.walSenders().stream().map(PostgresView.WalSender::node).sorted().toList(),
        view.receiver());
  }

  private record Shape(
      PostgresStatus status,
      TimelineId timeline,
      List<NodeId> walSenders,
      Optional<PostgresView.Receiver> receiver) {}
}
