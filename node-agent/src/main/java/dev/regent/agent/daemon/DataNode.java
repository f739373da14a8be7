package dev.regent.agent.daemon;

import akka.actor.typed.ActorSystem;
import dev.regent.agent.actor.AgentCommand;
import dev.regent.agent.actor.AgentPorts;
import dev.regent.agent.actor.LocalVoter;
import dev.regent.agent.actor.Workers;
import dev.regent.agent.daemon.startup.DirectoryLock;
import dev.regent.agent.engine.ManagedEngine;
import dev.regent.agent.engine.Warnings;
import dev.regent.agent.engine.postgres.PostgresEngine;
import dev.regent.agent.guard.Guard;
import dev.regent.agent.guard.GuardSettings;
import dev.regent.agent.guard.client.GuardClient;
import dev.regent.agent.guard.client.GuardStopper;
import dev.regent.agent.holder.AgentInput;
import dev.regent.agent.holder.AgentSetup;
import dev.regent.agent.service.hook.DatabaseHooks;
import dev.regent.agent.service.order.OrderGuard;
import dev.regent.agent.service.silence.SilenceLog;
import dev.regent.config.settings.ClusterSettings;
import dev.regent.config.settings.DatabaseSettings;
import dev.regent.controller.actor.ClusterSystem;
import dev.regent.controller.role.view.Observations;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.health.NodeHealth;
import dev.regent.protocol.message.Instruction;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.report.NodeReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One PostgreSQL server of this node, with its guard and agent.
 *
 * <p>When Akka Cluster marks this node as down, the daemon restarts an ActorSystem in order to
 * rejoin. This object does not belong to that ActorSystem, so the server keeps running meanwhile.
 */
final class DataNode implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataNode.class);

  private final NodeParts node;
  private final DatabaseSettings database;
  private final DirectoryLock lock;
  private final GuardSettings guardSettings;
  private final GuardClient guard;
  private final ManagedEngine engine;
  private final CountDownLatch leased = new CountDownLatch(1);
  private final CompletableFuture<ServerStopper> stopper = new CompletableFuture<>();
  private volatile Optional<ActorSystem<AgentCommand>> agent = Optional.empty();
  private volatile Optional<Observations.Heard<NodeReport>> latest = Optional.empty();

  /** A server that this daemon has taken over. */
  record Server(
      DatabaseSettings database,
      DirectoryLock lock,
      GuardSettings guardSettings,
      GuardClient guard,
      ManagedEngine engine) {}

  /**
   * The services that the agent uses.
   *
   * @param pooler supplies the pooler's state for the agent's report, without blocking
   * @param health supplies the results of health monitoring, such as the free disk space, for the
   *     agent's report, without blocking
   */
  record AgentServices(
      OrderGuard orders,
      DatabaseHooks hooks,
      SilenceLog silences,
      Supplier<Optional<PoolerReport>> pooler,
      Supplier<Optional<NodeHealth>> health) {}

  DataNode(NodeParts node, Server server) {
    this.node = node;
    this.database = server.database();
    this.lock = server.lock();
    this.guardSettings = server.guardSettings();
    this.guard = server.guard();
    this.engine = server.engine();
  }

  void startAgent(AgentServices services) {
    ClusterSystem cluster = node.cluster().join();
    guard.onLost(() -> node.exit().accept("the guard is gone or serves a newer daemon"));
    ActorSystem<AgentCommand> started =
        AgentActors.start(cluster, ports(cluster, services), services.orders()::allows);
    agent = Optional.of(started);
    stopper.complete(new ServerStopper(engine, started, this::lastReport, guard));
    var opened = new AgentCommand.Input(new AgentInput.Opened());
    postgres().ifPresent(it -> it.server().config().onOpen(() -> started.tell(opened)));
  }

  void resumeRelay() {
    engine.relay(lastOrder().read().flatMap(Instruction::witness));
  }

  private InstructionFile lastOrder() {
    return new InstructionFile(stateDirectory(), database.name(), node.settings().local().self());
  }

  private AgentPorts ports(ClusterSystem cluster, AgentServices services) {
    ClusterSettings settings = node.settings().cluster();
    NodeId self = node.settings().local().self();
    return new AgentPorts(
        new AgentSetup(
            self, database, settings.lease(), settings.election(), watchdogTtl(settings)),
        engine,
        guard,
        lastOrder(),
        Workers.virtualThreads(),
        node.clock()::now,
        InstantSource.system(),
        envelope -> cluster.router().send(envelope),
        () -> LocalVoter.of(cluster.view(database.name()).state()),
        this::reported,
        (milestone, token) -> cluster.milestones(database.name()).add(milestone, token.revision()),
        node.exit(),
        services.hooks().gate(),
        cluster.view(database.name()).measures(),
        services.silences(),
        services.pooler(),
        services.health());
  }

  private void reported(NodeReport report) {
    latest = Optional.of(new Observations.Heard<>(report, node.clock().now()));
    report.lease().ifPresent(_ -> leased.countDown());
    node.services().report(database.name(), report);
    postgres().ifPresent(it -> it.pgbouncers().report(report, database.vip().isPresent()));
  }

  /**
   * Has the agent send a report now. Before the agent has started, this does nothing, because the
   * agent sends a report when it starts.
   */
  void sendReport() {
    agent.ifPresent(it -> it.tell(new AgentCommand.Input(new AgentInput.ReportWanted())));
  }

  void stopAgent() {
    agent.ifPresent(ActorSystem::terminate);
  }

  private Optional<Duration> watchdogTtl(ClusterSettings settings) {
    return guardSettings.watchdog().map(_ -> settings.lease().ttl());
  }

  /**
   * Returns the engine that drives the server if the server is PostgreSQL, or nothing if it is
   * openGauss. Only the engine for PostgreSQL supports PgBouncer, a second site and settings in the
   * ledger.
   */
  Optional<PostgresEngine> postgres() {
    return engine instanceof PostgresEngine postgres ? Optional.of(postgres) : Optional.empty();
  }

  /**
   * Deletes the data directories that were set aside when they were replaced, once their retention
   * period has ended (D1). This may take long.
   */
  void deleteExpired() {
    try {
      engine.expireKept(node.settings().local().asideRetention(), Instant.now());
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("An old data directory of {} was not deleted: {}", database.name(), e.getMessage());
    }
  }

  /** Returns the agent's last report, for the health check endpoints. */
  Optional<Observations.Heard<NodeReport>> report() {
    return latest;
  }

  Optional<NodeReport> lastReport() {
    return report().map(Observations.Heard::what);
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

  /** Returns the stopper of this server. It blocks until the agent has been started. */
  ServerStopper stopper() {
    return stopper.join();
  }

  /** Removes the VIP and ends the guard, after PostgreSQL has stopped. */
  void stopGuard() {
    try {
      // Mark the fencing token as dead first, so that the guard refuses to add the VIP again.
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

  GuardSettings guardSettings() {
    return guardSettings;
  }

  Warnings warnings() {
    return engine.warnings();
  }

  /** Returns the directory in which Regent keeps its state files for this database cluster. */
  Path stateDirectory() {
    return Path.of(node.settings().local().stateDirectory(), database.name().name());
  }

  DatabaseSettings database() {
    return database;
  }

  /** Detaches from the guard and PostgreSQL, which keep running for the next daemon. */
  @Override
  public void close() throws IOException {
    engine.close();
    guard.close();
    lock.close();
  }
}
