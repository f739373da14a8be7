package dev.regent.agent.daemon;

import akka.actor.typed.ActorSystem;
import dev.regent.agent.actor.AgentCommand;
import dev.regent.agent.actor.AgentPorts;
import dev.regent.agent.actor.LocalVoter;
import dev.regent.agent.actor.Workers;
import dev.regent.agent.backup.BackupService;
import dev.regent.agent.clock.BootClock;
import dev.regent.agent.daemon.startup.DirectoryLock;
import dev.regent.agent.daemon.startup.InstalledServers;
import dev.regent.agent.daemon.startup.Refused;
import dev.regent.agent.daemon.startup.WatchdogCheck;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.guard.client.GuardLauncher;
import dev.regent.agent.guard.client.GuardStopper;
import dev.regent.agent.health.HealthService;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.agent.hook.DatabaseHooks;
import dev.regent.agent.opengauss.GaussEngine;
import dev.regent.agent.order.OrderGuard;
import dev.regent.agent.order.SignedOrders;
import dev.regent.agent.pooler.PoolerService;
import dev.regent.agent.postgres.PostgresEngine;
import dev.regent.agent.postgres.layout.PostgresSettings;
import dev.regent.agent.postgres.settings.SignedSettings;
import dev.regent.agent.restore.RestoreService;
import dev.regent.agent.silence.SilenceFile;
import dev.regent.agent.silence.SilenceLog;
import dev.regent.agent.systemd.ServiceUnit;
import dev.regent.agent.upgrade.UpgradeService;
import dev.regent.config.load.LoadResult;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.config.settings.local.LocalPostgres;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.role.view.Observations;
import dev.regent.controller.task.Periodic;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.report.NodeReport;
import dev.regent.protocol.report.ServerInfo;
import dev.regent.protocol.report.WarningCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One PostgreSQL server of this node, with its guard and agent.
 *
 * <p>It outlives the cluster's ActorSystems, so a downed node rejoins without stopping its server.
 */
final class DataNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataNode.class);
  private static final Duration EXPIRY_INTERVAL = Duration.ofHours(1);

  private final DatabaseSettings database;
  private final DirectoryLock lock;
  private final GuardSettings guardSettings;
  private final GuardClient guard;
  private final ManagedEngine engine;
  private final VirtualAddresses addresses;
  private final OrderGuard orders;
  private final Optional<BackupService> backups;
  private final Optional<HealthService> health;
  private final AtomicReference<Observations.@Nullable Heard<NodeReport>> latest =
      new AtomicReference<>();
  private final CountDownLatch leased = new CountDownLatch(1);
  private final CompletableFuture<ServerStopper> stopper = new CompletableFuture<>();
  private final List<Thread> housekeeping = new ArrayList<>();
  private volatile Optional<PoolerService> pooler = Optional.empty();
  private volatile Optional<UpgradeService> upgrades = Optional.empty();

  private DataNode(LocalServer server, DirectoryLock lock, GuardClient guard, ManagedEngine engine)
      throws IOException {
    this.database = server.database();
    this.guardSettings = server.guard();
    this.lock = lock;
    this.guard = guard;
    this.engine = engine;
    this.addresses = new VirtualAddresses(database, engine, guard);
    this.orders = new OrderGuard(database, postgres());
    Path state = guardSettings.stateDirectory();
    this.backups = postgres().map(it -> new BackupService(it.server(), state));
    this.health =
        engine instanceof PostgresEngine it ? Optional.of(new HealthService(it)) : Optional.empty();
  }

  /** Takes over or starts the guard, along with any server that is running under it. */
  static DataNode open(
      LoadResult.Loaded settings, DatabaseSettings database, LocalPostgres postgres, Start start)
      throws Refused {
    Path data = Path.of(postgres.dataDirectory());
    DirectoryLock lock = DirectoryLock.of(postgres);
    try {
      LocalServer server = new LocalServer(settings, database, postgres);
      PostgresSettings engineSettings = server.engine(start.latest());
      GuardSettings plain = server.guard();
      GuardSettings guardSettings =
          ServiceUnit.of(System.getenv())
              .map(unit -> unit.inOwnScope(plain, database.name()))
              .orElse(plain);
      server.requireNoStranger();
      server.exposure().ifPresent(warning -> LOG.warn("{}", warning));
      DownReport down = new DownReport(database, start.cluster(), start.clock()::now);
      GuardClient guard = GuardLauncher.attach(guardSettings, LOG::info, down);
      start.keepers().place(database.name()).ifPresent(it -> RenewalWatch.startKeeper(guard, it));
      if (engineSettings.security().isEmpty()) {
        SignedSettings.setAside(guardSettings.stateDirectory());
        SignedOrders.discard(guardSettings.stateDirectory());
      }
      LongSupplier nanos = () -> start.clock().now().nanos();
      ManagedEngine engine =
          switch (postgres.engine()) {
            case POSTGRESQL -> PostgresEngine.open(engineSettings, guard, nanos);
            case OPENGAUSS -> new GaussEngine(engineSettings, guard, nanos);
          };
      followExclusions(engine, start.latest());
      engine.warnings().set(WarningCode.GUARD, GuardLauncher.warning(guardSettings));
      if (guard.holding().armed().isEmpty()) {
        engine
            .warnings()
            .set(WarningCode.NO_WATCHDOG, plain.watchdog().flatMap(WatchdogCheck::warning));
      }
      return new DataNode(server, lock, guard, engine);
    } catch (IOException e) {
      throw new Refused("%s: %s".formatted(data, e.getMessage()), e);
    }
  }

  private static void followExclusions(ManagedEngine engine, Supplier<ClusterSettings> latest) {
    if (engine instanceof PostgresEngine it) {
      it.server().peers().excludeIf(node -> latest.get().isExcluded(node));
    }
  }

  /** Starts the agent and the services, after which the node takes part in the cluster. */
  ActorSystem<AgentCommand> start(
      ClusterSystem cluster, ClusterSettings settings, AgentWiring wiring) {
    orders.start(cluster).ifPresent(housekeeping::add);
    ServiceLink link = link(cluster);
    var poolerLink =
        new PoolerService.Link(
            cluster.view(database.name()), link::committed, orders::inForce, wiring.clock()::now);
    pooler = postgres().map(it -> new PoolerService(it, poolerLink));
    pooler.ifPresent(PoolerService::holdClientsOfStoppedServer);
    AgentPorts ports = ports(cluster, settings, wiring);
    startServices(cluster, wiring, link);
    guard.onLost(() -> wiring.lost().accept("the guard is gone or serves a newer daemon"));
    ActorSystem<AgentCommand> agent = AgentActors.start(cluster, ports, orders::allows);
    stopper.complete(new ServerStopper(engine, agent, this::lastReport, guard));
    var reportWanted = new AgentCommand.Input(new AgentInput.ReportWanted());
    Runnable sendReport = () -> agent.tell(reportWanted);
    pooler.ifPresent(service -> {
      service.start(sendReport);
      housekeeping.add(addresses.startForPooler(service, poolerLink, settings, sendReport));
    });
    var opened = new AgentCommand.Input(new AgentInput.Opened());
    postgres().ifPresent(it -> it.server().config().onOpen(() -> agent.tell(opened)));
    return agent;
  }

  ServiceLink link(ClusterSystem cluster) {
    return new ServiceLink(cluster, database.name(), this::lastReport, health, orders);
  }

  private AgentPorts ports(ClusterSystem cluster, ClusterSettings settings, AgentWiring wiring) {
    Consumer<NodeReport> hook = wiring.hooks().onRoleChange(engine.warnings());
    return new AgentPorts(
        new AgentSetup(
            wiring.self(), database, settings.lease(), settings.election(), watchdogTtl(settings)),
        engine,
        guard,
        new InstructionFile(
            Path.of(wiring.stateDirectory(), database.name().name()),
            database.name(),
            wiring.self()),
        Workers.virtualThreads(),
        wiring.clock()::now,
        InstantSource.system(),
        envelope -> cluster.router().send(envelope),
        () -> LocalVoter.of(cluster.view(database.name()).state()),
        report -> {
          latest.set(new Observations.Heard<>(report, wiring.clock().now()));
          report.lease().ifPresent(_ -> leased.countDown());
          hook.accept(report);
          pooler.ifPresent(service -> service.observe(report));
          postgres().ifPresent(it -> it.pgbouncers().report(report, database.vip().isPresent()));
        },
        (milestone, token) -> cluster.milestones(database.name()).add(milestone, token.revision()),
        wiring.lost(),
        wiring.hooks().gate(),
        cluster.view(database.name()).measures(),
        recordSilences(wiring),
        () -> pooler.flatMap(PoolerService::report).map(addresses::complete),
        () -> health.flatMap(HealthService::report));
  }

  private void startServices(ClusterSystem cluster, AgentWiring wiring, ServiceLink link) {
    housekeeping.addAll(addresses.start(cluster, wiring, guardSettings.runDirectory()));
    postgres()
        .flatMap(it -> database.site().map(new SiteWatch(database, cluster, it, wiring)::start))
        .ifPresent(housekeeping::addAll);
    backups.ifPresent(service -> service.start(link, cluster.view(database.name())));
    health.ifPresent(service -> housekeeping.addAll(service.start(link.forHealth(wiring))));
    var upgradeLink = new UpgradeService.Link(link::committed, link.report(), link::ask);
    upgrades =
        postgres().map(it -> new UpgradeService(it, upgradeLink, InstalledServers.LOCAL::of));
    upgrades.ifPresent(service -> housekeeping.add(service.start(cluster.view(database.name()))));
    postgres()
        .flatMap(
            it -> backups.map(service -> new RestoreService(it.server(), cluster, service::tool)))
        .ifPresent(service -> housekeeping.add(service.start()));
  }

  /** Returns nothing for an engine that pg_upgrade cannot upgrade. */
  Optional<UpgradeService> upgrades() {
    return upgrades;
  }

  /** Returns nothing for an engine that pgBackRest cannot back up. */
  Optional<BackupService> backups() {
    return backups;
  }

  private SilenceLog recordSilences(AgentWiring wiring) {
    SilenceLog log = new SilenceLog(InstantSource.system());
    SilenceFile file =
        new SilenceFile(Path.of(wiring.stateDirectory(), database.name().name()), log);
    housekeeping.add(
        Periodic.start("silences-" + database.name(), SilenceFile.INTERVAL, file::save));
    housekeeping.add(
        new RenewalWatch(guard, engine.warnings(), this::lastReport, log)
            .start(database.name(), wiring.clock().now()));
    return log;
  }

  private Optional<Duration> watchdogTtl(ClusterSettings settings) {
    return guardSettings.watchdog().map(_ -> settings.lease().ttl());
  }

  /**
   * Returns the engine if it is PostgreSQL. Only that one supports PgBouncer, a second site and
   * settings in the ledger.
   */
  Optional<PostgresEngine> postgres() {
    return engine instanceof PostgresEngine postgres ? Optional.of(postgres) : Optional.empty();
  }

  Optional<HealthService> health() {
    return health;
  }

  /**
   * What a data node needs from a daemon that is starting.
   *
   * @param cluster completes when this node's part of the cluster is up
   */
  record Start(
      CompletableFuture<ClusterSystem> cluster,
      BootClock clock,
      Supplier<ClusterSettings> latest,
      Keepers keepers) {}

  /** What an agent's actor needs from its daemon. */
  record AgentWiring(
      NodeId self,
      String stateDirectory,
      DatabaseHooks hooks,
      BootClock clock,
      Consumer<String> lost) {}

  /**
   * Periodically deletes expired old data directories until this node is closed (D1). This uses a
   * platform thread, because a long deletion would block the carrier thread of probes and jobs.
   */
  void expireKept(Duration retention) {
    housekeeping.add(
        Periodic.start("kept-" + database.name(), EXPIRY_INTERVAL, () -> deleteExpired(retention)));
  }

  private void deleteExpired(Duration retention) {
    try {
      engine.expireKept(retention, Instant.now());
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("An old data directory of {} was not deleted: {}", database.name(), e.getMessage());
    }
  }

  /** Returns the agent's last report, for the health check endpoints. */
  Optional<Observations.Heard<NodeReport>> report() {
    return Optional.ofNullable(latest.get());
  }

  private Optional<NodeReport> lastReport() {
    return report().map(Observations.Heard::what);
  }

  /** Returns nothing in a cluster without a certificate authority. */
  Optional<SignedSettings> signedSettings() {
    return postgres().flatMap(PostgresEngine::signedSettings);
  }

  OrderGuard orders() {
    return orders;
  }

  VirtualAddresses addresses() {
    return addresses;
  }

  Optional<PoolerService> pooler() {
    return pooler;
  }

  Optional<ServerInfo> serverInfo() {
    return postgres().flatMap(PostgresEngine::serverInfo);
  }

  /** Returns whether PostgreSQL was running when this daemon took the guard over. */
  boolean wasRunning() {
    return guard.holding().postmasterPid().isPresent();
  }

  /** If a running primary was taken over, waits until its lease is renewed or the limit passes. */
  void awaitLease(Duration limit) {
    try {
      if (wasRunning() && guard.holding().armed().isPresent()) {
        var _ = leased.await(limit.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  /** Available once the agent is started. */
  ServerStopper stopper() {
    return stopper.join();
  }

  /** Stops the pooler, removes the VIP and ends the guard, after PostgreSQL has stopped. */
  void stopGuard() {
    addresses.stopForPooler();
    pooler.ifPresent(PoolerService::stop);
    try {
      // Under a dead token, the guard refuses to add the VIP again.
      report().flatMap(last -> last.what().lease()).ifPresent(guard::markDead);
      if (guard.dropVip() instanceof Guard.Answer.Refused(String reason)) {
        LOG.warn("{}: the VIP was not removed: {}", database.name(), reason);
      }
      guard.close();
      GuardStopper.stop(guardSettings);
    } catch (IOException | Guard.GuardLost failed) {
      LOG.warn("{}: cannot stop the guard: {}", database.name(), failed.getMessage());
    }
  }

  GuardClient guard() {
    return guard;
  }

  DatabaseSettings database() {
    return database;
  }

  /** Detaches from the guard and PostgreSQL, which keep running for the next daemon. */
  @Override
  public void close() throws IOException {
    housekeeping.forEach(Thread::interrupt);
    addresses.close();
    backups.ifPresent(BackupService::close);
    pooler.ifPresent(PoolerService::close);
    health.ifPresent(HealthService::close);
    engine.close();
    guard.close();
    lock.close();
  }
}
