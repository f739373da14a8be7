package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.service.pooler.core.PortOutage;
import dev.regent.controller.task.EssentialThreads;
import dev.regent.protocol.MonotonicTime;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerReport;
import dev.regent.protocol.pooler.PoolerVerdict;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one PgBouncer process pointed at the right server, and paused while there is none. It stops
 * the process if the port has no server and cannot expect to learn of one, as {@link PortOutage}
 * decides. It has a thread of its own, so that a process that hangs delays neither the other ports
 * nor the daemon.
 */
final class PortController implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortController.class);
  private static final Duration IDLE_STEP = Duration.ofMillis(100);
  private static final Duration URGENT_STEP = Duration.ofMillis(3);

  private final PortFiles files;
  private final PgBouncerSupervisor supervisor;
  private final Surroundings node;
  private final PortStatus status;
  private final Semaphore wakeUps = new Semaphore(0);
  private final PoolWatch pools;
  private final PortTarget target;
  private final Thread thread;

  private Optional<PgBouncerProcess> process = Optional.empty();
  private PortOutage outage = PortOutage.NONE;
  private volatile boolean configured;
  private volatile boolean stopped;
  private volatile String failure = "";

  /** What a controller needs from its node. No method blocks. */
  interface Surroundings {
    /** Returns what the node knows about the servers, or empty while the node is starting. */
    Optional<? extends Routes> routing();

    /** The servers to which this node may connect. */
    List<Peer> servers();

    PortSettings settings();

    /**
     * Tells the node that the port has answered a request to pause, or has changed its answer. A
     * node makes that request before a planned stop of its server; see {@link DrainRequests}.
     */
    void reportChanged();

    /** Tells the node that the port has started or stopped taking clients. */
    default void verdictChanged() {}

    /**
     * Returns whether a server whose daemon has stopped reporting is the primary, if the server
     * itself has recently answered that question.
     */
    default Optional<Boolean> isPrimary(Peer server) {
      return Optional.empty();
    }
  }

  PortController(
      PortFiles files,
      PgBouncerSupervisor supervisor,
      Surroundings node,
      ToIntFunction<PoolerPort> serversInUse) {
    this.files = files;
    this.supervisor = supervisor;
    this.node = node;
    this.status = new PortStatus(node);
    this.pools = new PoolWatch(files, serversInUse);
    this.target = new PortTarget(files, node, pools, this::isStopped);
    this.thread = EssentialThreads.platform("pooler-" + files.port(), this::run);
  }

  void start() {
    thread.start();
  }

  PortFiles files() {
    return files;
  }

  /** Whether the configuration names a current server, so that the process may be started. */
  boolean isConfigured() {
    return configured;
  }

  /** Whether the process was stopped to send its clients to other poolers. */
  boolean isStopped() {
    return stopped;
  }

  PortStatus status() {
    return status;
  }

  /** The reason for the last failure to control the process. */
  String failure() {
    return failure;
  }

  /** What clients are told while the process cannot log in to its server. */
  Optional<String> loginFailure() {
    return pools.loginFailure();
  }

  void wake() {
    wakeUps.release();
  }

  private void run() {
    PgBouncerProcess.prepareToAbort();
    try {
      while (!thread.isInterrupted()) {
        stepOrDetach();
        boolean isUrgent =
            pools.isOvercommitted()
                || status.report().flatMap(PoolerReport.Port::blocker).isPresent();
        var _ =
            wakeUps.tryAcquire(
                (isUrgent ? URGENT_STEP : IDLE_STEP).toMillis(), TimeUnit.MILLISECONDS);
        wakeUps.drainPermits();
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    } finally {
      detach(PoolerVerdict.DOWN);
    }
  }

  private void stepOrDetach() throws InterruptedException {
    try {
      Optional<? extends Routes> routing = node.routing();
      if (routing.isPresent()) {
        step(routing.get());
      }
    } catch (IOException | RuntimeException failed) {
      failure = String.valueOf(failed.getMessage());
      if (process.isPresent() && !thread.isInterrupted()) {
        LOG.warn("Lost PgBouncer on port {}: {}", files.port(), failure);
      }
      detach(PoolerVerdict.DOWN);
      Thread.sleep(IDLE_STEP);
    }
  }

  private void step(Routes routing) throws IOException, InterruptedException {
    Optional<Peer> wanted = target.choose(routing);
    MonotonicTime now = new MonotonicTime(System.nanoTime());
    outage = outage.next(wanted.isPresent(), routing.contact(), now);
    PoolerVerdict verdict = outage.verdict(now);
    if (outage.isClosed()) {
      stop(verdict);
      return;
    }
    if (process.isEmpty()) {
      attach(wanted);
    }
    PgBouncerProcess pgbouncer = process.orElseThrow();
    pools.expectStop(routing.isSwitchingOver() && files.kind() != PoolerPort.READ);
    if (status.wantsIdle()) {
      target.pause(pgbouncer, routing);
      status.setIdle(pgbouncer.openTransaction(false).isEmpty());
    } else if (wanted.isPresent()) {
      target.serve(pgbouncer, wanted.get(), routing);
    } else {
      target.hold(pgbouncer, routing, verdict);
    }
    target.watchFormerTarget(pgbouncer, routing);
    Optional<Routes.Drain> drain = routing.drain();
    // Do not read the pools while the port is paused for a planned stop of a server. Paused pools
    // cannot grow, and reading them would delay this port's answer to the request to pause, which
    // prolongs the clients' wait.
    if (drain.isEmpty() || !pgbouncer.isPaused()) {
      pools.checkIfDue(pgbouncer, node.settings());
    }
    status.publish(describe(pgbouncer, drain), pools.isUseless() ? PoolerVerdict.DOWN : verdict);
  }

  /**
   * Stops PgBouncer to close the port. A refused connection is the only failure after which every
   * driver tries its next host.
   */
  private void stop(PoolerVerdict verdict) throws IOException {
    configured = false;
    status.publish(Optional.empty(), verdict);
    if (!stopped) {
      supervisor.stop(files.kind());
      stopped = true;
      process.ifPresent(PgBouncerProcess::exit);
      LOG.warn("Closed port {} of the pooler ({})", files.port(), verdict.text());
      detach(verdict);
    }
  }

  private void attach(Optional<Peer> wanted) throws IOException {
    target.configure(wanted);
    if (wanted.isPresent()) {
      stopped = false;
    }
    configured = wanted.isPresent();
    process = Optional.of(new PgBouncerProcess(files));
  }

  private Optional<PoolerReport.Port> describe(
      PgBouncerProcess pgbouncer, Optional<Routes.Drain> drain) throws IOException {
    Optional<String> blocker =
        drain.isPresent() ? target.blocker(pgbouncer, drain.get().node()) : Optional.empty();
    return target
        .current()
        .map(server ->
            new PoolerReport.Port(
                files.kind(),
                server.node(),
                pgbouncer.isPaused(),
                pools.load(),
                drain.map(Routes.Drain::id),
                blocker,
                refusal(pgbouncer)));
  }

  private Optional<PoolerReport.Refusal> refusal(PgBouncerProcess pgbouncer) {
    if (!pgbouncer.isPaused() && !pools.logsIn()) {
      return Optional.of(PoolerReport.Refusal.NO_SERVER);
    }
    return node.settings().logins().admitsClients()
        ? Optional.empty()
        : Optional.of(PoolerReport.Refusal.NO_RULE);
  }

  private void detach(PoolerVerdict verdict) {
    try {
      if (process.isPresent()) {
        process.get().close();
      }
    } catch (IOException failed) {
      LOG.debug("A console session was not closed cleanly: {}", failed.getMessage());
    }
    process = Optional.empty();
    status.publish(Optional.empty(), verdict);
  }

  /** Leaves PgBouncer as it is, for the next daemon to take over. */
  @Override
  public void close() {
    thread.interrupt();
  }
}
