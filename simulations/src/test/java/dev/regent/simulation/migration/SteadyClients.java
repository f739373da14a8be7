package dev.regent.simulation.migration;

import dev.regent.protocol.MonotonicTime;
import dev.regent.simulation.harness.hosts.LaunchedCluster;
import dev.regent.simulation.harness.hosts.Launcher;
import dev.regent.simulation.harness.hosts.Topology;
import dev.regent.simulation.harness.os.Await;
import dev.regent.simulation.harness.os.DrillFailed;
import dev.regent.simulation.harness.os.ProbeClock;
import dev.regent.simulation.harness.postgres.Server;
import dev.regent.simulation.harness.postgres.Sql;
import dev.regent.simulation.harness.probes.AcknowledgedRows;
import dev.regent.simulation.harness.probes.Commit;
import dev.regent.simulation.harness.probes.Outage;
import dev.regent.simulation.harness.probes.Rows;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;

/**
 * Two clients that must never see an error. One keeps its session, and the other connects for each
 * row. Unlike the lab's writers, they never give up on a slow server.
 */
final class SteadyClients implements AutoCloseable {
  private static final int KEEPS_SESSION = 1;
  private static final int RECONNECTS = 2;
  private static final Sql.Patience PATIENCE =
      new Sql.Patience(Duration.ofMinutes(1), Duration.ofMinutes(5));

  private final LaunchedCluster cluster;
  private final Server server;
  private final Queue<Commit> commits = new ConcurrentLinkedQueue<>();
  private final Queue<String> errors = new ConcurrentLinkedQueue<>();
  private final List<Thread> threads;
  private volatile boolean ended;

  /** Returns when both clients write. The table of {@link Rows} must exist. */
  SteadyClients(LaunchedCluster cluster, Server server) {
    this.cluster = cluster;
    this.server = server;
    ThreadFactory onClient = cluster.hosts().threads(Topology.CLIENT_BY_HOSTS);
    this.threads =
        List.of(onClient.newThread(this::keepSession), onClient.newThread(this::reconnect));
    threads.forEach(Thread::start);
    awaitWrites();
  }

  private void keepSession() {
    try (Sql sql = Sql.open(server.endpoint(), cluster.superuser(), PATIENCE)) {
      for (int sequence = 1; !ended; sequence++) {
        insert(sql, new Commit.Row(KEEPS_SESSION, sequence));
        Await.pass(Duration.ofMillis(10));
      }
    } catch (SQLException failed) {
      errors.add("in the session: " + failed.getMessage());
    }
  }

  private void reconnect() {
    for (int sequence = 1; !ended; sequence++) {
      try (Sql sql = Sql.open(server.endpoint(), cluster.superuser(), PATIENCE)) {
        insert(sql, new Commit.Row(RECONNECTS, sequence));
      } catch (SQLException failed) {
        errors.add("on a new connection: " + failed.getMessage());
      }
      Await.pass(Duration.ofMillis(50));
    }
  }

  private void insert(Sql sql, Commit.Row row) throws SQLException {
    MonotonicTime invoked = ProbeClock.now();
    sql.run("INSERT INTO writes VALUES (%d, %d)".formatted(row.writer(), row.sequence()));
    if (sql.hasWarned()) {
      errors.add("a commit returned with a warning");
    } else {
      commits.add(new Commit(row, new Commit.Reign(server.node(), 0), invoked, ProbeClock.now()));
    }
  }

  /** Waits until both clients have written another row, or one has seen an error. */
  void awaitWrites() {
    MonotonicTime since = ProbeClock.now();
    Await.until(
        Launcher.WAIT_LIMIT,
        "both clients write",
        () ->
            !errors.isEmpty()
                || commits.stream()
                        .filter(commit -> commit.invoked().isAtLeast(since))
                        .map(commit -> commit.row().writer())
                        .distinct()
                        .count()
                    == threads.size());
  }

  List<String> errors() {
    return List.copyOf(errors);
  }

  /** Returns the longest time without a commit in the session that is kept. */
  Duration longestGap(MonotonicTime since) {
    List<Commit> inSession =
        commits.stream()
            .filter(commit -> commit.row().writer() == KEEPS_SESSION)
            .sorted(Comparator.comparing(Commit::acknowledged))
            .toList();
    return Outage.longest(inSession, since, inSession.getLast().acknowledged());
  }

  /** Returns how many acknowledged rows a server lacks. */
  int missingOn(Server primary) {
    AcknowledgedRows rows = new AcknowledgedRows();
    rows.add(List.copyOf(commits));
    return cluster.onClient(() -> {
      try {
        return rows.missingIn(Rows.of(primary, cluster.superuser()));
      } catch (SQLException failed) {
        throw new DrillFailed("cannot read the rows: " + failed.getMessage(), failed);
      }
    });
  }

  /** Lets the clients finish their current rows. */
  void stop() {
    close();
    threads.forEach(Await::ended);
  }

  /** Does not wait, because a commit may be blocked until the machines are switched off. */
  @Override
  public void close() {
    ended = true;
  }
}
