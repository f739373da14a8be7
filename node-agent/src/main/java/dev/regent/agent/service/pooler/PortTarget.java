package dev.regent.agent.service.pooler;

import dev.regent.agent.engine.postgres.layout.PostgresSettings.Peer;
import dev.regent.agent.service.pooler.core.PortOutage;
import dev.regent.agent.service.pooler.probe.Reachability;
import dev.regent.protocol.NodeId;
import dev.regent.protocol.pooler.PoolerPort;
import dev.regent.protocol.pooler.PoolerVerdict;
import dev.regent.protocol.text.DurationFormat;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server to which one PgBouncer process leads. This class chooses that server, and pauses,
 * reloads and resumes the process to follow it. Only the {@link PortController}'s thread uses it.
 */
final class PortTarget {
  private static final Logger LOG = LoggerFactory.getLogger(PortTarget.class);

  private final PortFiles files;
  private final PortController.Surroundings node;
  private final PoolWatch pools;
  private final BooleanSupplier isStopped;
  private final Reachability reachability = new Reachability();

  private Optional<Peer> target = Optional.empty();
  private Optional<NodeId> formerTarget = Optional.empty();
  private Optional<PortSettings> applied = Optional.empty();
  private boolean mayUseFormerTarget;

  /** Whether the paused process already points at a server that has not opened yet. */
  private boolean isPrepared;

  /** {@code isStopped} says whether the process was stopped to send its clients elsewhere. */
  PortTarget(
      PortFiles files,
      PortController.Surroundings node,
      PoolWatch pools,
      BooleanSupplier isStopped) {
    this.files = files;
    this.node = node;
    this.pools = pools;
    this.isStopped = isStopped;
  }

  Optional<Peer> current() {
    return target;
  }

  /** Returns the server that the port should lead to, or nothing if its clients have to wait. */
  Optional<Peer> choose(Routes routing) throws IOException {
    if (target.isEmpty()) {
      target = files.lastTarget().flatMap(this::server);
    }
    return routing
        .target(files.kind(), target.map(Peer::node).filter(_ -> !isPrepared), this::answers)
        .flatMap(chosen -> server(chosen.name()));
  }

  /**
   * Writes the wanted target to the configuration file, so that PgBouncer finds it when Regent
   * starts it or systemd restarts it.
   */
  void configure(Optional<Peer> wanted) throws IOException {
    if (wanted.isPresent()) {
      files.write(node.settings(), wanted.get());
      target = isStopped.getAsBoolean() ? wanted : target.or(() -> wanted);
    }
    applied = Optional.empty();
  }

  void serve(PgBouncerProcess pgbouncer, Peer wanted, Routes routing)
      throws IOException, InterruptedException {
    if (target.filter(old -> !old.equals(wanted)).isPresent()) {
      redirect(pgbouncer, wanted, routing);
    } else if ((pgbouncer.isPaused() && !isPrepared)
        || !applied.equals(Optional.of(node.settings()))) {
      apply(pgbouncer, wanted);
    }
    isPrepared = false;
    if (pgbouncer.isPaused()) {
      pgbouncer.resume();
    }
  }

  /** Points the process at another server, and leaves it paused. */
  private void redirect(PgBouncerProcess pgbouncer, Peer wanted, Routes routing)
      throws IOException, InterruptedException {
    pause(pgbouncer, routing);
    // Queries on the read port may finish on the old server. On the other ports, the old server is
    // a former primary, so their transactions are aborted.
    mayUseFormerTarget = files.kind() == PoolerPort.READ;
    if (!mayUseFormerTarget) {
      pgbouncer.abortTransactions(false);
    }
    formerTarget = target.map(Peer::node);
    LOG.info("Port {} of the pooler now leads to {}", files.port(), wanted.node());
    apply(pgbouncer, wanted);
  }

  /**
   * Points the paused process at the next primary while that server is still being promoted. Only
   * PgBouncer's RESUME is then left to do when the new primary admits clients.
   */
  private void prepare(PgBouncerProcess pgbouncer, Routes routing)
      throws IOException, InterruptedException {
    Optional<Peer> next = routing.successor().flatMap(chosen -> server(chosen.name()));
    if (files.kind() != PoolerPort.READ && next.isPresent() && !next.equals(target)) {
      redirect(pgbouncer, next.get(), routing);
      isPrepared = true;
    }
  }

  /** Aborts the queries that were left to finish on the previous server if that server has died. */
  void watchFormerTarget(PgBouncerProcess pgbouncer, Routes routing) throws IOException {
    if (mayUseFormerTarget) {
      mayUseFormerTarget = pgbouncer.openTransaction(true).isPresent();
      if (mayUseFormerTarget && !isAlive(formerTarget.orElseThrow(), routing)) {
        pgbouncer.abortTransactions(true);
      }
    }
  }

  /**
   * Returns whether a server counts as alive, which it does while its daemon reports. For the read
   * port it is enough that PostgreSQL answers, because it can finish queries without its daemon.
   * Missing reports are not even proof that the other daemon has failed: they are also missing for
   * a moment after this daemon has started or was frozen.
   */
  private boolean isAlive(NodeId server, Routes routing) {
    return routing.isHeard(server) || (files.kind() == PoolerPort.READ && answers(server));
  }

  void hold(PgBouncerProcess pgbouncer, Routes routing, PoolerVerdict verdict)
      throws IOException, InterruptedException {
    if (verdict == PoolerVerdict.WAITING) {
      pause(pgbouncer, routing);
      // Abort the transactions on a lost primary now. Their clients learn of the failover sooner,
      // and the waiting clients are not delayed by this step later.
      if (target
          .map(Peer::node)
          .filter(old -> !isAlive(old, routing) && routing.isDeposed(old))
          .isPresent()) {
        pgbouncer.abortTransactions(false);
      }
      prepare(pgbouncer, routing);
    } else if (pgbouncer.isPaused()) {
      isPrepared = false;
      LOG.warn(
          "Port {} of the pooler has had no server for {}, so it stops holding statements",
          files.port(),
          DurationFormat.of(PortOutage.HOLD_LIMIT));
      apply(pgbouncer, target.orElseThrow());
      pgbouncer.resume();
    }
  }

  /**
   * Pauses the process. Logins in progress are awaited first, unless the server has failed and they
   * would never finish.
   */
  void pause(PgBouncerProcess pgbouncer, Routes routing) throws IOException, InterruptedException {
    if (!pgbouncer.isPaused()) {
      if (target.map(Peer::node).filter(old -> isAlive(old, routing)).isPresent()) {
        pgbouncer.finishLogins();
      }
      pgbouncer.pause();
    }
  }

  private void apply(PgBouncerProcess pgbouncer, Peer server) throws IOException {
    PortSettings settings = node.settings();
    files.write(settings, server);
    pgbouncer.reload(server.endpoint());
    if (pgbouncer.isPaused() && target.equals(Optional.of(server))) {
      // The server may have been upgraded during the pause, so discard the parameters that
      // PgBouncer has cached from it, such as server_version.
      pgbouncer.forgetServer();
    }
    pools.check(pgbouncer, settings);
    pools.reconfigured();
    target = Optional.of(server);
    applied = Optional.of(settings);
  }

  /**
   * Describes a transaction that is still open on the server of {@code stopping}, a node that has
   * asked the poolers to pause before a planned stop. The session port reports none, because its
   * sessions would not end by themselves.
   */
  Optional<String> blocker(PgBouncerProcess pgbouncer, NodeId stopping) throws IOException {
    boolean isTarget = target.map(Peer::node).equals(Optional.of(stopping));
    if (files.kind() == PoolerPort.SESSION
        || !(isTarget || formerTarget.equals(Optional.of(stopping)))) {
      return Optional.empty();
    }
    return pgbouncer.openTransaction(!isTarget);
  }

  /**
   * Returns whether a server whose daemon has stopped reporting can be this port's target. The
   * server must accept connections. Except on the read port, it must also not have said that it is
   * a standby.
   *
   * <p>If the port's PgBouncer was stopped to send its clients elsewhere, then on every port the
   * server must have confirmed that it is the primary. Accepting connections is not enough, because
   * a former primary does so again when it comes back as a standby.
   */
  private boolean answers(NodeId silent) {
    boolean stopped = isStopped.getAsBoolean();
    boolean anyRole = files.kind() == PoolerPort.READ && !stopped;
    return server(silent.name())
        .filter(peer -> reachability.answers(peer.endpoint()))
        .filter(peer -> anyRole || node.isPrimary(peer).orElse(!stopped))
        .isPresent();
  }

  private Optional<Peer> server(String name) {
    return node.servers().stream().filter(peer -> peer.node().name().equals(name)).findFirst();
  }
}
