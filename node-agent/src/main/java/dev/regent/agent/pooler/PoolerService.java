package dev.regent.agent.pooler;

import dev.regent.agent.pooler.budget.ConnectionBudget;
import dev.regent.agent.pooler.probe.RoleProbe;
import dev.regent.agent.postgres.PostgresEngine;
import dev.regent.agent.postgres.job.JobFailed;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.postgres.layout.ServerSecurity;
import dev.regent.agent.postgres.server.ServerContext;
import dev.regent.agent.systemd.ServiceUnit;
import dev.regent.config.settings.PostgresTls;
import dev.regent.controller.actor.voter.VoterView;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.ServerSettings;
import dev.regent.protocol.pooler.PoolerPlan;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.WarningCode;
import dev.regent.protocol.state.DatabaseState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The managed pooler of one data node. Once a second it compares the node with the ledger's plan,
 * and does the slow work: certificates, SQL and systemd. Each {@link PortController} does the
 * urgent work for one port. Nothing else in the daemon waits for either, except a planned stop of
 * the server, for a bounded time.
 */
public final class PoolerService implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PoolerService.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A load balancer needs two failed checks, 2 s apart, to stop sending new clients. */
  private static final Duration STOP_NOTICE = Duration.ofSeconds(5);

  private static final int ROUNDS_PER_CHECK = 5;
  private static final String LOGINS = "whether the server admits the pooler";
  private static final String NO_AUTHORITY =
      "the pooler needs the cluster's certificate authority; run regent security enable, or set"
          + " postgres-tls to another value than off";

  private final ServerContext server;
  private final PortSettingsSource source;
  private final RoleProbe roles;
  private final Link link;
  private final PoolerLogins logins;
  private final DrainRequests drains;
  private final MachineSessions machineSessions;
  private final PoolerPorts ports;
  private final RoutePublisher publisher;
  private final List<Runnable> closers = new CopyOnWriteArrayList<>();

  private volatile List<MachineSessions.Machine> machines = List.of();
  private volatile Optional<PoolerPlan> planInForce = Optional.empty();
  private volatile Optional<PortSettings> settings = Optional.empty();
  private volatile Runnable reportWanted = () -> {};
  private volatile boolean enabled;
  private volatile boolean stopped;
  private volatile boolean hasRun;
  private volatile Optional<MonotonicTime> stoppingSince = Optional.empty();
  private long round;

  /**
   * What the pooler needs from its daemon.
   *
   * @param committed the ledger's state, or nothing while an entry is not yet committed
   */
  public record Link(
      VoterView voter,
      Supplier<Optional<DatabaseState>> committed,
      UnaryOperator<DatabaseState> inForce,
      Supplier<MonotonicTime> clock) {}

  public PoolerService(PostgresEngine engine, Link link) {
    this.server = engine.server();
    this.source = new PortSettingsSource(server, engine.signedSettings());
    this.roles = new RoleProbe(server.sessions());
    this.link = link;
    this.logins = new PoolerLogins(server);
    this.machineSessions = new MachineSessions(server.sessions());
    this.ports =
        new PoolerPorts(
            supervisor(server.settings()),
            PortSettingsSource.listener(server.settings()),
            new Node());
    this.publisher = new RoutePublisher(server.layout(), this::notice);
    this.drains =
        new DrainRequests(
            () -> routing().map(Routing::recent).orElse(List.of()),
            new Machines(),
            () -> {
              publisher.wake();
              reportWanted.run();
            });
    this.enabled = logins.isReady();
    engine.pgbouncers().include(drains);
  }

  private static PgBouncerSupervisor supervisor(PostgresSettings server) {
    return ServiceUnit.of(System.getenv()).isPresent()
        ? new PgBouncerSupervisor.Systemd(server.database())
        : new PgBouncerSupervisor.Background(server);
  }

  /**
   * Call this before the agent starts. A stopped server comes back closed to clients, sooner than
   * the ports learn of their new target, and PgBouncer would pass its refusals on to the clients.
   */
  public void holdClientsOfStoppedServer() {
    try {
      if (enabled && server.processes().postmaster().isEmpty()) {
        ports.pauseLeftovers(server.settings().node());
      }
    } catch (IOException failed) {
      LOG.warn("The pooler was not paused, so its clients may get errors: {}", failed.getMessage());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts the service. It calls {@code sendReport} when other nodes are waiting for its news. */
  public void start(Runnable sendReport) {
    reportWanted = sendReport;
    publisher.start();
    closers.add(link.voter().subscribe(_ -> wake())::close);
    closers.add(
        Periodic.start("pooler-" + server.settings().database(), INTERVAL, this::reconcile)
            ::interrupt);
  }

  private void wake() {
    if (enabled) {
      ports.wake();
      publisher.wake();
    }
  }

  /** Takes the agent's report just before it is sent. Never blocks. */
  public void observe(NodeReport own) {
    drains.observe(own);
    // The announcement ends when PostgreSQL has stopped, which is before the pooler stops.
    if (enabled && own.announcesStop() && stoppingSince.isEmpty()) {
      stoppingSince = Optional.of(link.clock().get());
      reportWanted.run();
    }
  }

  /** Returns whether clients should use this node's pooler. Never blocks. */
  public PoolerVerdict verdict() {
    boolean yields =
        verdictUntilStop().takesClients() && routing().filter(Routing::yieldsClients).isPresent();
    return stoppingSince.isPresent() || yields ? PoolerVerdict.STOPPING : verdictUntilStop();
  }

  /** Returns the same verdict, except that a stop counts only once it has reached the pooler. */
  public PoolerVerdict verdictUntilStop() {
    if (stopped) {
      return PoolerVerdict.STOPPING;
    }
    return ports.verdict().orElse(hasRun ? PoolerVerdict.DOWN : PoolerVerdict.STARTING);
  }

  /** Returns the addresses on which PgBouncer listens. */
  public String listenAddresses() {
    return PortSettingsSource.listenAddresses(server.settings());
  }

  /** Holds new transactions, waits at most 2 s for the open ones, runs a step, and resumes. */
  public void betweenTransactions(Runnable step) {
    ports.betweenTransactions(step);
  }

  /** Returns the pooler's part of the node's report. Never blocks. */
  public Optional<PoolerReport> report() {
    if (!enabled) {
      return Optional.empty();
    }
    boolean isPrimary = routing().filter(Routing::isPrimaryHere).isPresent();
    List<PoolerReport.Machine> shown =
        isPrimary ? machines.stream().map(MachineSessions.Machine::report).toList() : List.of();
    return Optional.of(
        new PoolerReport(
            logins.isReady(),
            drains.request(),
            ports.reports(),
            shown,
            Optional.of(verdict()),
            Optional.empty()));
  }

  private void reconcile() {
    if (!enabled) {
      link.voter().await(state -> link.inForce().apply(state).pooler().isPresent());
    }
    Optional<DatabaseState> state = link.voter().state().flatMap(voter -> voter.replica().state());
    if (state.isEmpty() || stopped) {
      return;
    }
    try {
      Optional<PoolerPlan> plan = state.map(link.inForce()).flatMap(DatabaseState::pooler);
      if (plan.isPresent()) {
        enabled = true;
        server.warnings().set(WarningCode.POOLER, run(plan.get()));
      } else if (enabled) {
        disable();
      }
    } catch (IOException failed) {
      server.warnings().set(WarningCode.POOLER, Optional.of("the pooler: " + failed.getMessage()));
    }
    round++;
    hasRun = true;
  }

  private void disable() throws IOException {
    planInForce = Optional.empty();
    machines = List.of();
    machineSessions.close();
    publisher.forget();
    logins.withdraw();
    ports.stop();
    Stream.of(WarningCode.POOLER, WarningCode.POOLER_RULES, WarningCode.POOLER_CONNECTIONS)
        .forEach(code -> server.warnings().set(code, Optional.empty()));
    source.forgetRules();
    enabled = false;
  }

  /** Returns what would keep a pooler that is not enabled yet from serving. It changes nothing. */
  public Optional<String> obstacle(PoolerPlan plan) {
    if (security().isEmpty()) {
      return Optional.of(NO_AUTHORITY);
    }
    try {
      ports.requireStartable(plan);
      return logins.obstacle(security().get());
    } catch (IOException unable) {
      return Optional.of(String.valueOf(unable.getMessage()));
    }
  }

  private Optional<ServerSecurity> security() {
    return server.settings().security().filter(known -> known.tls() != PostgresTls.OFF);
  }

  /** Returns what keeps the pooler from serving. */
  private Optional<String> run(PoolerPlan plan) throws IOException {
    Optional<ServerSecurity> security = security();
    if (security.isEmpty()) {
      return Optional.of(NO_AUTHORITY);
    }
    logins.admit();
    checkServer(security.get());
    machines = machineSessions.list().orElse(machines);
    PortSettings now = settings(plan, security.get());
    settings = Optional.of(now);
    planInForce = Optional.of(plan);
    List<String> problems = new ArrayList<>(logins.problem().stream().toList());
    problems.addAll(ports.run(plan));
    return problems.stream().distinct().reduce((first, second) -> first + "; " + second);
  }

  private void checkServer(ServerSecurity security) throws IOException {
    try {
      if (!logins.isReady() || settings.isEmpty() || round % ROUNDS_PER_CHECK == 0) {
        logins.check(security);
        server.checks().succeeded(LOGINS);
      }
    } catch (JobFailed failed) {
      server.checks().failed(LOGINS, failed);
    }
  }

  private PortSettings settings(PoolerPlan plan, ServerSecurity security) throws IOException {
    ConnectionBudget budget =
        ConnectionBudget.of(
            plan.poolSize(), server.peers().now().size() + 1 + machines.size(), logins.usage());
    server.warnings().set(WarningCode.POOLER_CONNECTIONS, budget.warning());
    Optional<ServerSettings> told = link.committed().get().flatMap(DatabaseState::serverSettings);
    return source.settings(budget.share(), security, told, round % ROUNDS_PER_CHECK == 0);
  }

  /** A daemon that has just started knows less than the notice of the one before it. */
  private Optional<RouteNotice> notice(RouteNotice.Offer before) {
    Optional<Routing> informed = routing().filter(known -> known.isHeard(known.self()));
    Optional<PoolerPlan> plan = planInForce;
    if (informed.isEmpty() || plan.isEmpty()) {
      return Optional.empty();
    }
    PortSettings now = settings.orElseThrow();
    return Optional.of(
        new RouteNotice(
            informed.get().offer(before),
            drains.request(),
            plan.get().port(),
            now.share(),
            now.verifiesServers(),
            now.authority(),
            new Node().servers()));
  }

  /** Stops PgBouncer because the node is stopping. Without a daemon, its targets would go stale. */
  public void stop() {
    stoppingSince.ifPresent(
        since -> ports.awaitNoClients(STOP_NOTICE.minus(link.clock().get().since(since))));
    stopped = true;
    ports.close();
    try {
      if (enabled) {
        ports.stop();
      }
    } catch (IOException failed) {
      LOG.warn("The pooler was not stopped: {}", failed.getMessage());
    }
  }

  private Optional<Routing> routing() {
    return link.voter()
        .state()
        .flatMap(voter ->
            voter.replica().state().map(state -> Routing.of(voter, state, link.clock().get())));
  }

  /** Leaves PgBouncer running, for the next daemon to take over. */
  @Override
  public void close() {
    stopped = true;
    closers.forEach(Runnable::run);
    publisher.close();
    ports.close();
  }

  /** Asks the server only if there are application machines. */
  private final class Machines implements DrainRequests.Machines {
    @Override
    public List<MachineSessions.Machine> now() {
      return machines.isEmpty() ? List.of() : machineSessions.list().orElse(List.of());
    }

    @Override
    public String oldestTransaction(MachineSessions.Machine machine) {
      return machineSessions.oldestTransaction(machine);
    }
  }

  /** This node as its port controllers see it. */
  private final class Node implements PortController.Surroundings {
    @Override
    public Optional<Routing> routing() {
      return PoolerService.this.routing();
    }

    @Override
    public List<Peer> servers() {
      PostgresSettings own = server.settings();
      return Stream.concat(
              Stream.of(new Peer(own.node(), own.endpoint())),
              server.peers().now().stream().filter(peer -> own.trusts(peer.endpoint())))
          .filter(peer -> !server.peers().isExcluded(peer.endpoint()))
          .toList();
    }

    @Override
    public PortSettings settings() {
      return settings.orElseThrow();
    }

    @Override
    public Optional<Boolean> isPrimary(Peer silent) {
      return roles.isPrimary(silent.endpoint());
    }

    @Override
    public void verdictChanged() {
      reportWanted.run();
    }

    /** A switchover waits for the last port, so earlier reports would only delay that one. */
    @Override
    public void reportChanged() {
      if (ports.reports().stream()
          .allMatch(port -> port.answered().isPresent() && port.blocker().isEmpty())) {
        reportWanted.run();
      }
    }
  }
}
