package dev.regent.agent.shutdown;

import dev.regent.config.settings.timing.Profile;
import dev.regent.protocol.DatabaseName;
import dev.regent.protocol.MonotonicTime;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a daemon does for one database before it exits.
 *
 * <p>Safety depends on none of this. The other nodes treat the stop as if an administrator had shut
 * PostgreSQL down by hand (R5), and the lease and the guard apply until the stop is complete. The
 * order of the steps and the waits only decide whether clients notice the stop, and whether
 * PostgreSQL needs crash recovery afterwards.
 *
 * @param server empty on a witness
 */
record DatabaseShutdown(ClusterState cluster, Optional<StoppableServer> server) {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseShutdown.class);
  private static final Duration POLL = Duration.ofMillis(20);

  /** The time allowed for the promotion, and for the old primary's start as a standby. */
  private static final Duration ROLE_CHANGE = Duration.ofSeconds(10);

  /** How long a node waits for a primary that has announced its own stop. */
  private static final Duration OTHER_STOP = Duration.ofMinutes(2);

  /**
   * How long a voter that the primary needs for its majority keeps running, in case the primary is
   * about to be stopped too.
   */
  private static final Duration LAST_VOTE = Duration.ofSeconds(10);

  /**
   * Prepares for an exit that leaves PostgreSQL running. A primary first tries to switch over. If
   * this node remains or becomes the primary, the daemon waits for a limited time until the guard
   * renews the lease. The guard begins to do that only once the server admits clients (G4).
   */
  void prepareExit() throws InterruptedException {
    // Wait until all other nodes have reported again, or their last reports have expired. Until
    // then, a node whose daemon has just exited still counts as a switchover target, and a
    // switchover to it would keep this server stopped until the coordinator gives up.
    MonotonicTime begun = cluster.now();
    waitWhile(
        () -> cluster.isPrimary() && cluster.isAnotherNodeSilentSince(begun),
        cluster.timings().lease().patience());
    switchOver();
    if (isManaged()) {
      waitWhile(cluster::isBecomingPrimary, switchoverLimit());
      waitWhile(() -> cluster.isPrimary() && !outlastsDaemon(), cluster.timings().lease().ttl());
    }
  }

  /** Switches over if this node is the primary and a standby is ready. */
  private void switchOver() throws InterruptedException {
    if (server.isPresent()) {
      new ShutdownSwitchover(name(), cluster.self(), cluster).run(switchoverLimit());
    }
  }

  private Duration switchoverLimit() {
    return cluster.timings().roles().switchoverStopTimeout().multipliedBy(2).plus(ROLE_CHANGE);
  }

  private boolean outlastsDaemon() {
    return server.filter(StoppableServer::outlastsDaemon).isPresent();
  }

  /**
   * Prepares for a restart of the daemon. A standby keeps running, and so does a primary whose
   * guard renews the lease. Any other primary switches over. If it cannot, it stops, because the
   * guard would kill it if the next daemon started too slowly.
   *
   * @return whether PostgreSQL was stopped. Its guard must then end too, because the deadline of
   *     the old lease would kill the server that the next daemon starts.
   */
  boolean prepareRestart() throws InterruptedException {
    if (!outlastsDaemon()) {
      prepareExit();
    }
    if (outlastsDaemon()) {
      LOG.info("{}: PostgreSQL stays the primary while the daemon restarts", name());
      return false;
    }
    if (!isManaged() || !cluster.isPrimary()) {
      return false;
    }
    server.orElseThrow().suspendJobs();
    return stopServer(server.orElseThrow());
  }

  /**
   * Takes this node out of service, and returns whether its PostgreSQL was stopped. While the
   * database cluster is paused, PostgreSQL is left running.
   */
  boolean stop() throws InterruptedException {
    MonotonicTime begun = cluster.now();
    boolean stopped = isManaged() && leave(server.orElseThrow());
    keepVoting(begun);
    return stopped;
  }

  /** How long a change on one node takes to reach the others in a report. */
  private Duration reportDelay() {
    Profile timings = cluster.timings();
    return timings.lease().renewInterval().plus(timings.election().beatInterval());
  }

  private boolean isManaged() {
    return server.filter(postgres -> !postgres.isPaused()).isPresent();
  }

  private boolean leave(StoppableServer postgres) throws InterruptedException {
    if (!cluster.isPrimary()) {
      leaveSynchronousSet(postgres);
    }
    // A standby may have become the primary before the leader learned of its stop.
    if (cluster.isPrimary()) {
      postgres.announceStop(true);
      // Standbys may have been told to stop at the same moment. Wait, so that their announcements
      // can arrive before a switchover target is chosen.
      Thread.sleep(reportDelay().multipliedBy(3));
    }
    switchOver();
    postgres.suspendJobs();
    waitWhile(cluster::isPrimaryStopping, OTHER_STOP);
    boolean stopped = stopServer(postgres);
    postgres.announceStop(false);
    waitWhile(cluster::isReportedAsStopping, reportDelay().multipliedBy(2));
    return stopped;
  }

  /**
   * Announces this standby's stop, and waits for the leader to take it out of the synchronous set.
   * If the primary is stopping too, the standby instead receives all WAL and stays in the set, so
   * that either node can be the primary afterwards. The standby therefore first waits briefly for
   * the primary's announcement.
   */
  private void leaveSynchronousSet(StoppableServer postgres) throws InterruptedException {
    waitWhile(() -> !cluster.isPrimaryStopping(), reportDelay());
    postgres.announceStop(true);
    Thread.sleep(reportDelay());
    // A switchover to this node may have begun before the announcement arrived.
    switchOver();
    waitWhile(
        () ->
            cluster.isSynchronous()
                && cluster.isAnotherNodeWritable()
                && !cluster.isPrimaryStopping(),
        reportDelay().multipliedBy(3));
  }

  private boolean stopServer(StoppableServer postgres) {
    LOG.info("{}: stopping PostgreSQL", name());
    boolean stopped = postgres.stop();
    if (stopped) {
      LOG.info("{}: PostgreSQL has stopped", name());
    }
    return stopped;
  }

  /**
   * Keeps this voter running while another node may need it. When all nodes are stopped at about
   * the same time, the primary needs its lease, and so a majority, until its shutdown checkpoint is
   * written. The stop of a standby needs no vote, and is not waited for.
   */
  private void keepVoting(MonotonicTime begun) throws InterruptedException {
    Duration notice = reportDelay().multipliedBy(2);
    waitWhile(
        () -> {
          Duration passed = cluster.now().since(begun);
          return cluster.isPrimaryStopping()
              || cluster.isSuccessionUnderWay()
              || (cluster.isAnotherNodeWritable() && passed.compareTo(notice) < 0)
              || (cluster.isVoteNeeded() && passed.compareTo(LAST_VOTE) < 0);
        },
        OTHER_STOP);
  }

  private void waitWhile(BooleanSupplier condition, Duration limit) throws InterruptedException {
    MonotonicTime end = cluster.now().plus(limit);
    while (condition.getAsBoolean() && cluster.now().isBefore(end)) {
      Thread.sleep(POLL);
    }
  }

  DatabaseName name() {
    return cluster.database().name();
  }
}
